using System.Buffers;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Tsdb.Import.Columnar;
using Tsdb.Model.Labels;
using Entries = System.ArraySegment<string?>;

namespace Tsdb.Tool.Columnar;

/// <summary>A row group in memory, which is imported as JSON lines. Used by one caller.</summary>
internal sealed class RowGroupLines
{
    private const int MaxRowsPerLine = 10_000;
    private const int MaxHistogramCharsPerLine = 1 << 20;

    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly List<(string Name, string?[] Rows)> _labels = [];
    private readonly List<(Entries[] Keys, Entries[] Values)> _maps = [];
    private readonly List<(string? Name, double?[] Rows)> _metrics = [];
    private readonly Dictionary<string, string> _pathLabels;
    private readonly long[] _timesNs;
    private string?[] _histograms = [];
    private string?[] _typed = [];

    private RowGroupLines(long[] timesNs, Dictionary<string, string> pathLabels) => (_timesNs, _pathLabels) = (timesNs, pathLabels);

    /// <summary>The number of rows.</summary>
    public int Count => _timesNs.Length;

    /// <summary>Reads the columns that have a role.</summary>
    public static RowGroupLines Read(ColumnReader columns, ColumnRoles roles, long? integerUnitNs)
    {
        var rows = new RowGroupLines(columns.ReadTimes(roles.Time, integerUnitNs), roles.PathLabels);
        rows._labels.AddRange(roles.Labels.Select(label => (label.Name, columns.ReadTexts(label.Column))));
        rows._maps.AddRange(roles.Maps.Select(columns.ReadMap));
        Func<ParquetColumn, double?[]> read = roles.AreStated ? columns.ReadRoundedValues : columns.ReadValues;
        rows._metrics.AddRange(roles.Metrics.Select(metric => (metric.Name, read(metric.Column))));
        rows._histograms = roles.Histogram is null ? [] : columns.ReadTexts(roles.Histogram);
        rows._typed = roles.Typed is null ? [] : columns.ReadTexts(roles.Typed);
        return rows;
    }

    /// <summary>Writes consecutive rows that have the same labels, as a line per column of values.</summary>
    /// <param name="start">The first row.</param>
    /// <param name="output">Receives the lines.</param>
    /// <returns>The row after them, and how many lines and samples were written.</returns>
    /// <exception cref="JsonException">A histogram is not JSON.</exception>
    public (int End, int Lines, int Samples) Write(int start, IBufferWriter<byte> output)
    {
        int end = start + 1;
        for (long chars = 0; end < Count && end - start < MaxRowsPerLine && chars < MaxHistogramCharsPerLine && HaveSameLabels(start, end); end++)
        {
            chars += _histograms.Length == 0 ? 0 : _histograms[end].AsSpan().Length;
            chars += _typed.Length == 0 ? 0 : _typed[end].AsSpan().Length;
        }

        using var json = new Utf8JsonWriter(output, Options);
        (int lines, int samples) = (0, 0);
        foreach ((string? name, double?[] values) in _metrics)
        {
            WriteLine(name, "values", row => values[row] is not null, row => WriteValue(json, values[row]!.Value));
        }

        if (_histograms.Length > 0)
        {
            WriteLine(null, "histograms", HasHistogram, row => json.WriteRawValue(_histograms[row]!.ReplaceLineEndings(" ")));
        }

        foreach (string? typed in _typed.Take(start..end).Where(cell => !string.IsNullOrEmpty(cell)))
        {
            // Its own labels are replaced by those of the row, which include the partitions.
            json.WriteStartObject();
            WriteLabels(json, null, start);
            foreach ((string name, JsonElement value) in JsonSerializer.Deserialize<Dictionary<string, JsonElement>>(typed!) ?? [])
            {
                if (name != "metric")
                {
                    json.WritePropertyName(name);
                    value.WriteTo(json);
                }
            }

            EndLine(1);
        }

        return (end, lines, samples);

        void WriteLine(string? name, string member, Func<int, bool> hasSample, Action<int> writeSample)
        {
            int[] rows = [.. Enumerable.Range(start, end - start).Where(hasSample)];
            if (rows.Length == 0)
            {
                return;
            }

            json.WriteStartObject();
            WriteLabels(json, name, start);
            json.WriteStartArray(member);
            Array.ForEach(rows, writeSample);
            json.WriteEndArray();
            json.WriteStartArray("timestamps"u8);
            Array.ForEach(rows, row => json.WriteNumberValue(_timesNs[row]));
            json.WriteEndArray();
            json.WriteString("precision"u8, "ns"u8);
            EndLine(rows.Length);
        }

        void EndLine(int count)
        {
            json.WriteEndObject();
            json.Flush();
            json.Reset();
            output.Write("\n"u8);
            (lines, samples) = (lines + 1, samples + count);
        }
    }

    /// <summary>Writes a value of a JSON line, bit for bit.</summary>
    public static void WriteValue(Utf8JsonWriter json, double value)
    {
        if (double.IsFinite(value))
        {
            json.WriteNumberValue(value);
        }
        else
        {
            json.WriteStringValue(double.IsNaN(value) ? $"NaN:{BitConverter.DoubleToUInt64Bits(value):x16}" : value.ToString(CultureInfo.InvariantCulture));
        }
    }

    private static bool AreEqual(Entries left, Entries right)
    {
        bool areEqual = left.Count == right.Count;
        for (int i = 0; areEqual && i < left.Count; i++)
        {
            areEqual = left[i].AsSpan().SequenceEqual(right[i]);
        }

        return areEqual;
    }

    private bool HasHistogram(int row) => _histograms.Length > 0 && !string.IsNullOrEmpty(_histograms[row]);

    private bool HaveSameLabels(int left, int right) =>
        _labels.TrueForAll(label => label.Rows[left].AsSpan().SequenceEqual(label.Rows[right]))
        && _maps.TrueForAll(map => AreEqual(map.Values[left], map.Values[right]) && AreEqual(map.Keys[left], map.Keys[right]));

    // A label that occurs twice is written twice, and the receiver rejects the line.
    private void WriteLabels(Utf8JsonWriter json, string? metric, int row)
    {
        json.WriteStartObject("metric"u8);
        WriteLabel(LabelNames.MetricName, metric);
        foreach ((string name, string value) in _pathLabels)
        {
            WriteLabel(name, value);
        }

        foreach ((string name, string?[] rows) in _labels)
        {
            WriteLabel(name, rows[row]);
        }

        foreach ((Entries[] keys, Entries[] values) in _maps)
        {
            for (int i = 0; i < keys[row].Count; i++)
            {
                WriteLabel(keys[row][i], values[row][i]);
            }
        }

        json.WriteEndObject();

        void WriteLabel(ReadOnlySpan<char> name, ReadOnlySpan<char> value)
        {
            if (!value.IsEmpty)
            {
                json.WriteString(name, value);
            }
        }
    }
}
