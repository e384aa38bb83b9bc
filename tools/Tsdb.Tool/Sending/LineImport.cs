using System.Collections.ObjectModel;
using System.Runtime.CompilerServices;
using Tsdb.Import;
using Tsdb.Import.Columnar;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Duplicates;

namespace Tsdb.Tool.Sending;

/// <summary>
/// Sends files of line protocol and of other formats, one after the other. Used by one caller; <see cref="ReadBytes"/> may be read by others meanwhile.
/// </summary>
/// <param name="target">Where the lines go; owned by the caller.</param>
/// <param name="specifiedUnit">The timestamp unit of line protocol; null to detect it per file.</param>
/// <param name="linesPerRequest">Lines in each request.</param>
/// <param name="note">Receives notices for the user.</param>
internal sealed class LineImport(ILineTarget target, LineProtocolPrecision? specifiedUnit, int linesPerRequest, Action<string> note)
{
    private const string ParquetNeedsFile = "Parquet must be a complete file, and cannot be read from a pipe or through gzip or zstd";

    private double _readBytes; // written without a lock: a progress bar that reads an old value is right again a moment later

    /// <summary>The files' format; null to detect it per file.</summary>
    public ImportFormat? Format { get; init; }

    /// <summary>Whether the files are line protocol, whatever they look like.</summary>
    public bool IsLineProtocol { get; init; }

    /// <summary>Whether the files are Parquet, whatever they look like.</summary>
    public bool IsParquet { get; init; }

    /// <summary>The options of the command that say where the lines go, for messages.</summary>
    public IReadOnlyList<string> TargetOptions { get; init; } = [];

    /// <summary>The <see cref="ImportParameters"/> that the user has stated.</summary>
    public IReadOnlyDictionary<string, string> Parameters { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The server's address, whose parameters override what a file states; null for a data directory.</summary>
    public Uri? Address { get; init; }

    /// <summary>The tables that the files go to, and what is done with their stored rows.</summary>
    public TargetTables Tables { get; } = new(target);

    /// <summary>The bytes read so far, before decompression.</summary>
    public double ReadBytes => Volatile.Read(ref _readBytes);

    private bool HasDestination => Parameters.ContainsKey(ImportParameters.Database) || Parameters.ContainsKey(ImportParameters.RetentionPolicy);

    private TsdbDuplicates? Duplicates => RuleChoice.ParseRule(Parameters.GetValueOrDefault(ImportParameters.Duplicates));

    /// <summary>Sends a file.</summary>
    /// <param name="bytes">The file, from its beginning.</param>
    /// <param name="name">Its name, for messages.</param>
    /// <param name="progress">The resume state; null for none.</param>
    /// <param name="cancellationToken">Cancels the import; lines already sent remain.</param>
    /// <exception cref="IOException">It cannot be read to its end. What comes before is sent, unless its compression is damaged.</exception>
    public async Task ReadAsync(Stream bytes, string name, ImportProgress? progress, CancellationToken cancellationToken)
    {
        double before = ReadBytes;
        (bool isCompressed, bool isArchive, bytes) = await PlainText.InspectAsync(bytes, cancellationToken);
        bool mustSeek = isCompressed || isArchive;
        await using Stream? copy = mustSeek && !bytes.CanSeek ? await Scratch.CopyAsync(bytes, [], cancellationToken) : null;
        bytes = copy ?? bytes;
        bool isParquet = IsParquet || (Format is null && !IsLineProtocol && FileFormat.IsParquet(bytes, name));
        long lines = 0;
        try
        {
            if (isCompressed)
            {
                await PlainText.VerifyAsync(bytes, cancellationToken);
            }

            await foreach (TextChunk chunk in await SelectSourceAsync(bytes, name, isParquet, isArchive, cancellationToken))
            {
                await SendAsync(chunk, progress, start: lines, end: lines += chunk.LineCount, cancellationToken);
                Volatile.Write(ref _readBytes, before + (bytes.CanSeek ? bytes.Position : 0));
            }
        }
        catch (Exception failure) when (failure is InvalidDataException or MalformedMessageException)
        {
            await target.CompleteAsync();
            string extent = isParquet ? " to its end (some rows were sent)" : $" after line {lines} (earlier lines were sent)";
            throw new IOException($"{name} cannot be read{(lines == 0 ? "" : extent)}: {OptionText.Of(failure.Message).TrimEnd('.')}.", failure);
        }
    }

    /// <summary>Completes when everything has arrived.</summary>
    public Task CompleteAsync() => target.CompleteAsync();

    private static string DescribeUnit(LineProtocolPrecision unit) =>
        $"The timestamps were read as {unit.ToString().ToLowerInvariant()}, as the first one suggests. For another unit, use --precision.";

    private async ValueTask SendAsync(TextChunk chunk, ImportProgress? progress, long start, long end, CancellationToken cancellationToken)
    {
        if (end <= progress?.Lines)
        {
            chunk.Dispose(); // it arrived when this file was sent before
            return;
        }

        progress?.AddInFlight(start, end);
        chunk.OnAcknowledged = () => progress?.Acknowledge(start);
        await (chunk.Origin?.IsNumbered == true ? target.FlushAsync() : Task.CompletedTask);
        await target.SendAsync(chunk, cancellationToken);
    }

    private async Task<IAsyncEnumerable<TextChunk>> SelectSourceAsync(
        Stream bytes, string name, bool isParquet, bool isArchive, CancellationToken cancellationToken)
    {
        var table = new TableFile(name, Parameters, TargetOptions, message => Note(name, message)) { Tables = Tables, Address = Address };
        if (isParquet)
        {
            ParquetFile file = bytes.CanSeek
                ? await ParquetFile.OpenAsync(bytes, name, Parameters, cancellationToken)
                : throw new InvalidDataException(ParquetNeedsFile);
            return file.IsTable ? file.ReadTableAsync(table, cancellationToken) : OfSamples(file.ReadMetricsAsync(message => Note(name, message)));
        }

        if (isArchive && Workbook.IsWorkbook(bytes))
        {
            return table.ReadAsync(bytes, cancellationToken);
        }

        ImportText text = await OpenTextAsync(bytes, cancellationToken);
        if (text.SourceEncoding is { } detected && !Parameters.ContainsKey(ImportParameters.TextEncoding))
        {
            Note(name, $"The encoding is {detected.WebName.ToUpperInvariant()}.");
        }

        return IsTable(name, text.Sample) ? table.ReadAsync(bytes, text, cancellationToken) : OfSamples(ReadTextAsync(name, text, cancellationToken));
    }

    private async Task<ImportText> OpenTextAsync(Stream bytes, CancellationToken cancellationToken)
    {
        ImportText text = await PlainText.OpenAsync(bytes, ImportParameters.Read(ImportFormat.Csv, Parameters.GetValueOrDefault).Encoding, cancellationToken);
        if (ParquetFooter.IsStartOfFile(text.Sample.Lines))
        {
            throw new InvalidDataException(ParquetNeedsFile);
        }

        if (text.Sample.EncodingFault is { } fault)
        {
            throw new InvalidDataException(fault);
        }

        return text.Sample.Text.StartsWith("ARROW1\0\0"u8) ? throw new InvalidDataException(ParquetFooter.IsArrow) : text;
    }

    private IAsyncEnumerable<TextChunk> OfSamples(IAsyncEnumerable<TextChunk> chunks) =>
        Tables.Mode == new TableMode() ? chunks : throw new InvalidDataException("--dry-run and --replace apply only to tables");

    private async IAsyncEnumerable<TextChunk> ReadTextAsync(string name, ImportText opened, [EnumeratorCancellation] CancellationToken stop)
    {
        await using ImportText plain = opened;
        await using Stream text = plain.Reader.AsStream();
        var lines = new LineFile(name, specifiedUnit, TimeProvider.System)
        {
            StatedDatabase = Parameters.GetValueOrDefault(ImportParameters.Database),
            StatedPolicy = Parameters.GetValueOrDefault(ImportParameters.RetentionPolicy),
            Duplicates = Duplicates,
        };
        FormattedFile? formatted = OpenFormatted(name, plain.Sample, message => Note(name, message));
        if (formatted is { FollowsTables: true })
        {
            formatted.IsWhole = await Tables.HasRulesAsync(lines.StatedDatabase, stop);
        }

        var numbered = new NumberedLines();
        await foreach (TextChunk chunk in formatted?.ReadAsync(text, stop) ?? lines.ReadAsync(text, linesPerRequest, stop))
        {
            bool mayKeep = formatted is null
                && (Duplicates is { } stated ? stated == TsdbDuplicates.Keep : await Tables.HasRulesAsync(chunk.Origin!.Database, stop));
            yield return mayKeep ? numbered.Number(chunk) : chunk;
        }

        if (lines.DetectedUnit is { } unit and not LineProtocolPrecision.Nanoseconds)
        {
            Note(name, DescribeUnit(unit));
        }
    }

    private void Note(string name, string message) => note($"{name}: {message}");

    private bool IsTable(string name, TextSample sample)
    {
        if (IsLineProtocol || Format is ImportFormat.PrometheusText or ImportFormat.OpenMetrics)
        {
            return Parameters.ContainsKey(TableRequest.MeasurementParameter) ? throw new InvalidDataException("--measurement applies only to tables") : false;
        }

        return TableFile.IsDescribedBy(Parameters) || (!Parameters.ContainsKey(ImportParameters.Columns)
            && FileFormat.IsTable(sample, Format ?? FileFormat.Detect(sample, name, hasColumns: false), HasDestination));
    }

    // Null for line protocol.
    private FormattedFile? OpenFormatted(string name, TextSample sample, Action<string> notice)
    {
        if (IsLineProtocol || (Format ?? FileFormat.Detect(sample, name, Parameters.ContainsKey(ImportParameters.Columns))) is not { } format)
        {
            return null;
        }

        var file = new FormattedFile(name, format, Parameters, sample);
        if (file.DetectedUnit is { } unit && unit != (format == ImportFormat.OpenMetrics ? LineProtocolPrecision.Seconds : LineProtocolPrecision.Milliseconds))
        {
            notice(DescribeUnit(unit));
        }

        return file;
    }
}
