using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Import.Columnar;
using Tsdb.Import.Csv;
using Tsdb.Import.Exposition;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Tool.Sending;

/// <summary>Determines the format of a file, and the unit of its timestamps, from its name and its start.</summary>
internal static partial class FileFormat
{
    private const string Series = """([a-zA-Z_:][a-zA-Z0-9_:]*([ \t]*\{[^\n]*\})?|\{"[^:\n]*"(,[^\n]*)?\})""";
    private const string Sample = Series + @"[ \t]+([-+.0-9][-+.0-9eE]*|NaN|[-+]?Inf)";

    private static ReadOnlySpan<byte> ParquetMagic => ParquetFooter.Magic;

    /// <summary>The format of a file; null for line protocol.</summary>
    /// <param name="sample">Its start.</param>
    /// <param name="name">Its name.</param>
    /// <param name="hasColumns">Whether the user has described its columns.</param>
    public static ImportFormat? Detect(TextSample sample, string name, bool hasColumns)
    {
        string text = TextOf(sample);
        if (StartsLikeJson().IsMatch(text))
        {
            return ImportFormat.JsonLines;
        }

        bool isAnnotated = CsvHeaders.DetectAnnotated(sample, statedDelimiter: null) is { SkippedLines: <= 1 };
        bool isCsv = hasColumns || isAnnotated || CsvName().IsMatch(name) || StartsWithExportHeader().IsMatch(text);
        if (!StartsWithMetadata().IsMatch(text) && (isCsv || HasTimedRows(sample)))
        {
            return ImportFormat.Csv;
        }

        if (StartsWithMetadata().IsMatch(text) || StartsWithSample().IsMatch(text))
        {
            // The end of a long file is not in the sample, and seconds are then the usual sign of OpenMetrics.
            bool isOpenMetrics = ExpositionSample.IsOpenMetrics(sample)
                || (!sample.IsComplete && DetectUnit(sample, ImportFormat.PrometheusText) == LineProtocolPrecision.Seconds
                    && StartsWithMetadata().IsMatch(text));
            return isOpenMetrics ? ImportFormat.OpenMetrics : ImportFormat.PrometheusText;
        }

        return JsonName().IsMatch(name) || text.StartsWith('{') ? ImportFormat.JsonLines : null;
    }

    /// <summary>Whether a file is a plain table, rather than CSV or JSON that says itself which series it has.</summary>
    /// <param name="sample">Its start.</param>
    /// <param name="format">Its stated or detected format.</param>
    /// <param name="hasDestination">Whether the user has named a database or policy, as a table needs.</param>
    public static bool IsTable(TextSample sample, ImportFormat? format, bool hasDestination)
    {
        string text = TextOf(sample);
        if (JsonRowParser.IsJson(sample))
        {
            return format is null or ImportFormat.JsonLines && !JsonSeries().IsMatch(text);
        }

        bool isCsv = format == ImportFormat.Csv
            || (format is null && DelimitedLine().IsMatch(text) && (!LineProtocolField().IsMatch(text) || (hasDestination && HasPlainRows(sample))));
        return isCsv && text.Length > 0 && !ExportColumn().IsMatch(text) && CsvHeaders.DetectAnnotated(sample, statedDelimiter: null) is null;
    }

    /// <summary>Whether a file is Parquet, by its name or by the magic number at both its ends. Leaves the stream at its start.</summary>
    public static bool IsParquet(Stream file, string name) => name.EndsWith(".parquet", StringComparison.OrdinalIgnoreCase)
        || (file.CanSeek && file.Length > 2 * ParquetMagic.Length && HasParquetMagic(file, file.Length - ParquetMagic.Length) && HasParquetMagic(file, 0));

    /// <summary>Whether a file is one of those without data that Spark, Hadoop or Dask leave beside their output.</summary>
    public static bool IsJobMarker(FileInfo file)
    {
        if (file.Name is not ("_metadata" or "_common_metadata"))
        {
            return JobMarkerName().IsMatch(file.Name);
        }

        using Stream summary = file.OpenRead();
        return IsParquet(summary, file.Name);
    }

    /// <summary>The unit that the first timestamp of JSON lines or an exposition format shows; null if it shows none.</summary>
    public static LineProtocolPrecision? DetectUnit(TextSample sample, ImportFormat format)
    {
        Match first = (format == ImportFormat.JsonLines ? JsonTimestamp() : SampleTimestamp()).Match(TextOf(sample));
        return long.TryParse(first.Groups["time"].ValueSpan, CultureInfo.InvariantCulture, out long timestamp) ? TimestampUnit.Detect(timestamp) : null;
    }

    // The rows decide, since a title such as "Serial: 4711" or "Mast height=10" passes for a sample or a point. Rows within a string field do not count.
    private static bool HasTimedRows(TextSample sample)
    {
        if (JsonRowParser.IsJson(sample) || TableLayout.Find(sample, statedDelimiter: null) is not { Score.TimedRows: > 0, Table.Header: [_, ..] } table)
        {
            return false;
        }

        string row = System.Text.Encoding.Latin1.GetString(table.FirstRow.Text);
        bool isSeries = row.StartsWith('#') || StartsWithSample().IsMatch(row) || LineProtocolField().IsMatch(row);
        return table.FirstRow.HasTime && !isSeries && sample.Lines[..table.FirstRow.End.Bytes].IndexOf("=\""u8) < 0;
    }

    // The prose above a table may have what looks like a field, as in "(YYYY=year MM=month)".
    private static bool HasPlainRows(TextSample sample) => TableLayout.Find(sample, statedDelimiter: null) is { Table.Header: [_, ..] } table
        && !LineProtocolField().IsMatch(System.Text.Encoding.Latin1.GetString(table.FirstRow.Text));

    private static bool HasParquetMagic(Stream file, long offset)
    {
        Span<byte> found = stackalloc byte[ParquetMagic.Length];
        file.Position = offset;
        file.ReadExactly(found);
        file.Position = 0;
        return found.SequenceEqual(ParquetMagic);
    }

    private static string TextOf(TextSample sample) => System.Text.Encoding.Latin1.GetString(sample.Lines).TrimStart();

    [GeneratedRegex("""\A\{\s*"[^"\n]*"\s*:""")]
    private static partial Regex StartsLikeJson();

    // A line with values and timestamps is meant as a series even if it lacks its metric.
    [GeneratedRegex(
        @"""metric""\s*:\s*\{|^\{[^{}\n]*""(values|histograms|nanos)""\s*:\s*\[[^{\n]*""timestamps""|^\{[^{}\n]*""timestamps""[^{\n]*""values""\s*:\s*\[",
        RegexOptions.Multiline)]
    private static partial Regex JsonSeries();

    [GeneratedRegex("__(value|name)__")]
    private static partial Regex ExportColumn();

    [GeneratedRegex(@"^[^#\n]*[,;\t|]", RegexOptions.Multiline)]
    private static partial Regex DelimitedLine();

    [GeneratedRegex(@"[ \t][^\s=]+=")]
    private static partial Regex LineProtocolField();

    [GeneratedRegex(@"\A# (HELP|TYPE|UNIT) ")]
    private static partial Regex StartsWithMetadata();

    [GeneratedRegex(@"\A[^\n=]*\b__value__\b")]
    private static partial Regex StartsWithExportHeader();

    [GeneratedRegex(@"\A(?>#[^\n]*\n\s*)*" + Sample + @"(\s|\z)")]
    private static partial Regex StartsWithSample();

    [GeneratedRegex(@"^[ \t]*" + Sample + @"[ \t]+(?<time>-?[0-9]+)", RegexOptions.Multiline)]
    private static partial Regex SampleTimestamp();

    // Lines with their own precision are skipped, because it does not apply to the others.
    [GeneratedRegex("""^(?!.*"precision"\s*:).*"timestamps"\s*:\s*\[\s*(?<time>-?[0-9]+)""", RegexOptions.Multiline)]
    private static partial Regex JsonTimestamp();

    [GeneratedRegex(@"\A(_SUCCESS|_(started|committed)_(vacuum)?[0-9]+|\..+\.crc)\z")]
    private static partial Regex JobMarkerName();

    [GeneratedRegex(@"\.[ct]sv(\.[^./\\]*)*\z", RegexOptions.IgnoreCase)]
    private static partial Regex CsvName();

    [GeneratedRegex(@"\.(nd)?jsonl?(\.gz|\.zst)?\z", RegexOptions.IgnoreCase)]
    private static partial Regex JsonName();
}
