using System.Collections.ObjectModel;
using System.Runtime.CompilerServices;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Time;
using Tsdb.Tool.Columnar;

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

    private readonly Dictionary<string, StoredKeys> _keys = [];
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

    /// <summary>The bytes read so far, before decompression.</summary>
    public double ReadBytes => Volatile.Read(ref _readBytes);

    /// <summary>Sends a file.</summary>
    /// <param name="bytes">The file, from its beginning.</param>
    /// <param name="name">Its name, for messages.</param>
    /// <param name="progress">The resume state; null for none.</param>
    /// <param name="cancellationToken">Cancels the import; lines already sent remain.</param>
    /// <exception cref="IOException">It cannot be read to its end. What comes before is sent, unless its compression is damaged.</exception>
    public async Task ReadAsync(Stream bytes, string name, ImportProgress? progress, CancellationToken cancellationToken)
    {
        double before = ReadBytes;
        bool keepsDuplicates = ImportParameters.ParseKeepsDuplicates(Parameters.GetValueOrDefault(ImportParameters.Duplicates)) == true;
        (bool isCompressed, bytes) = await PlainText.InspectAsync(bytes, cancellationToken);
        await using Stream? copy = (keepsDuplicates || isCompressed) && !bytes.CanSeek ? await CopyAsync(bytes, cancellationToken) : null;
        bytes = copy ?? bytes;
        var file = new LineFile(name, specifiedUnit, TimeProvider.System);
        bool isParquet = IsParquet || (Format is null && !IsLineProtocol && FileFormat.IsParquet(bytes, name));
        using var rows = new ChunkRows(Address, Timestamps.FromDateTimeOffset(TimeProvider.System.GetUtcNow()))
        {
            HasTimePerChunk = Address is not null && !keepsDuplicates,
        };
        var overwrites = new OverwriteCounter();
        RowTimes? times = keepsDuplicates ? new RowTimes() : null;
        long lines = 0;
        try
        {
            if (isCompressed)
            {
                await PlainText.VerifyAsync(bytes, cancellationToken);
            }

            if (times is not null)
            {
                // A row may move only to a time that no later row has, so all times are read first.
                await foreach (TextChunk chunk in ReadChunksAsync(new LineFile(name, specifiedUnit, TimeProvider.System), times.Note, false, _ => { }))
                {
                    chunk.Dispose();
                    if (IsOfTable(chunk))
                    {
                        break;
                    }
                }

                bytes.Position = 0;
            }

            await foreach (TextChunk chunk in ReadChunksAsync(file, times is null ? overwrites.Count : times.Place, times?.HasEqualTimes == true, note))
            {
                long start = lines;
                lines += chunk.LineCount;
                if (progress is null || lines > progress.Lines)
                {
                    Track(chunk, progress, start, lines);
                    await target.SendAsync(chunk, cancellationToken);
                }
                else
                {
                    chunk.Dispose(); // it arrived when this file was sent before
                }

                Volatile.Write(ref _readBytes, before + (bytes.CanSeek ? bytes.Position : 0));
            }
        }
        catch (Exception failure) when (failure is InvalidDataException or MalformedMessageException)
        {
            await target.CompleteAsync();
            string where = lines == 0 ? "" : isParquet ? " to its end (some rows were sent)" : $" after line {lines} (earlier lines were sent)";
            throw new IOException($"{name} cannot be read{where}: {failure.Message.TrimEnd('.')}.", failure);
        }

        if (file.DetectedUnit is { } unit and not LineProtocolPrecision.Nanoseconds)
        {
            note(DescribeUnit(name, unit));
        }

        if ((times is null ? overwrites.Describe() : DescribeMoves(times.MovedRows, rows.OmitsMetadata)) is { } duplicates)
        {
            note($"{name}: {duplicates}");
        }

        async IAsyncEnumerable<TextChunk> ReadChunksAsync(LineFile lineFile, RowVisitor visit, bool retimes, Action<string> notice)
        {
            IAsyncEnumerable<TextChunk> chunks = !isParquet ? ReadTextAsync(bytes, name, lineFile, notice, cancellationToken)
                : bytes.CanSeek ? new ParquetFile(name, Parameters, notice, visit)
                    .ReadAsync(bytes, OpenTable(name, notice), TableFile.IsDescribedBy(Parameters), cancellationToken)
                : throw new InvalidDataException(ParquetNeedsFile);
            await foreach (TextChunk chunk in chunks)
            {
                yield return isParquet || IsOfTable(chunk) ? chunk : await rows.VisitAsync(chunk, visit, retimes, cancellationToken);
            }
        }
    }

    /// <summary>Completes when everything has arrived.</summary>
    public Task CompleteAsync() => target.CompleteAsync();

    // A table finds its equal times itself.
    private static bool IsOfTable(TextChunk chunk) => chunk.Origin?.SourceLines is not null;

    private static void Track(TextChunk chunk, ImportProgress? progress, long start, long end)
    {
        if (progress is not null)
        {
            progress.AddInFlight(start, end);
            chunk.OnAcknowledged = () => progress.Acknowledge(start);
        }
    }

    private static async Task<Stream> CopyAsync(Stream pipe, CancellationToken cancellationToken)
    {
        Stream copy = CreateScratch();
        try
        {
            await pipe.CopyToAsync(copy, cancellationToken);
            copy.Position = 0;
            return copy;
        }
        catch
        {
            await copy.DisposeAsync();
            throw;
        }
    }

    // A container may have no writable directory.
    private static Stream CreateScratch()
    {
        try
        {
            return new FileStream(Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.None, 0, FileOptions.DeleteOnClose);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return new MemoryStream();
        }
    }

    private static string? DescribeMoves(long rows, bool omitsMetadata)
    {
        string omitted = omitsMetadata ? "; the requests that contain them have only samples, without types, help texts and exemplars" : "";
        return rows > 0 ? $"rows with equal times that were moved to later nanoseconds: {rows:N0}{omitted}" : null;
    }

    private static string DescribeUnit(string name, LineProtocolPrecision unit) =>
        $"{name}: timestamps were read as {unit.ToString().ToLowerInvariant()}, based on the first one; use --precision to override";

    private async IAsyncEnumerable<TextChunk> ReadTextAsync(
        Stream bytes, string name, LineFile file, Action<string> notice, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        System.Text.Encoding? encoding = ImportParameters.Read(ImportFormat.Csv, Parameters.GetValueOrDefault).Encoding;
        await using ImportText plain = await PlainText.OpenAsync(bytes, encoding, cancellationToken);
        if (plain.Sample.Lines.StartsWith("PAR1\u0015"u8)) // the magic number, and the first byte of a page header
        {
            throw new InvalidDataException(ParquetNeedsFile);
        }

        if (plain.Sample.Text.StartsWith("ARROW1\0\0"u8))
        {
            throw new InvalidDataException(ParquetFooter.IsArrow);
        }

        await using Stream text = plain.Reader.AsStream();
        if (plain.SourceEncoding is { } source && encoding is null)
        {
            notice($"{name}: detected encoding {source.WebName.ToUpperInvariant()}");
        }

        IAsyncEnumerable<TextChunk> chunks = IsTable(name, plain.Sample)
            ? ReadTableAsync(OpenTable(name, notice), bytes, plain, cancellationToken)
            : OpenFormatted(name, plain.Sample, notice)?.ReadAsync(text, cancellationToken) ?? file.ReadAsync(text, linesPerRequest, cancellationToken);
        await foreach (TextChunk chunk in chunks)
        {
            yield return chunk;
        }
    }

    private TableFile OpenTable(string name, Action<string> notice) =>
        new(name, Parameters, TargetOptions, notice) { Server = target as HttpTarget, Keys = _keys };

    private bool IsTable(string name, TextSample sample)
    {
        if (IsLineProtocol || Format is ImportFormat.PrometheusText or ImportFormat.OpenMetrics)
        {
            return Parameters.ContainsKey(TableRequest.MeasurementParameter) ? throw new InvalidDataException("--measurement applies only to tables") : false;
        }

        return TableFile.IsDescribedBy(Parameters)
            || (!Parameters.ContainsKey(ImportParameters.Columns) && FileFormat.IsTable(sample, Format ?? FileFormat.Detect(sample, name, hasColumns: false)));
    }

    private static IAsyncEnumerable<TextChunk> ReadTableAsync(TableFile table, Stream bytes, ImportText text, CancellationToken cancellationToken)
    {
        TableRequest request = table.CreateRequest();
        return table.ReadAsync(request, TableSource.Open(text, request.Import), bytes.CanSeek ? RereadAsync() : null, cancellationToken);

        async IAsyncEnumerable<TableRow> RereadAsync()
        {
            bytes.Position = 0;
            await using ImportText again = await PlainText.OpenAsync(bytes, request.Import.Encoding, cancellationToken);
            await foreach (TableRow row in TableSource.Open(again, request.Import).Rows.WithCancellation(cancellationToken))
            {
                yield return row;
            }
        }
    }

    // Null for line protocol.
    private FormattedFile? OpenFormatted(string name, TextSample sample, Action<string> notice)
    {
        if (IsLineProtocol || (Format ?? FileFormat.Detect(sample, name, Parameters.ContainsKey(ImportParameters.Columns))) is not { } format)
        {
            return Parameters.ContainsKey(ImportParameters.Database) || Parameters.ContainsKey(ImportParameters.RetentionPolicy)
                ? throw new InvalidDataException("--db and --rp do not apply to line protocol; use --to URL/write?db=NAME")
                : null;
        }

        var file = new FormattedFile(name, format, Parameters, sample);
        if (file.DetectedUnit is { } unit && unit != (format == ImportFormat.OpenMetrics ? LineProtocolPrecision.Seconds : LineProtocolPrecision.Milliseconds))
        {
            notice(DescribeUnit(name, unit));
        }

        return file;
    }
}
