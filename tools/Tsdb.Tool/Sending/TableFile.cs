using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Tsdb.Import;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Inputs;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Time;

namespace Tsdb.Tool.Sending;

/// <summary>Reads a table, in any format, as chunks of line protocol.</summary>
/// <param name="name">The file's path.</param>
/// <param name="parameters">The parameters that the user has stated.</param>
/// <param name="target">The options of the command that say where the rows go, for messages.</param>
/// <param name="note">Receives notices about the file.</param>
internal sealed partial class TableFile(string name, IReadOnlyDictionary<string, string> parameters, IEnumerable<string> target, Action<string> note)
{
    /// <summary>The name of the file <c>-</c>.</summary>
    public const string StandardInput = "standard input";

    private const int MaxListedFields = 12;

    private long _reservedBytes;

    public required TargetTables Tables { get; init; }

    /// <summary>The server's address; null for a data directory.</summary>
    public Uri? Address { get; init; }

    /// <summary>Returns true if the parameters can only describe a table.</summary>
    public static bool IsDescribedBy(IReadOnlyDictionary<string, string> parameters) => parameters.ContainsKey(TableRequest.MeasurementParameter)
        || (parameters.GetValueOrDefault(ImportParameters.Columns) is { } columns
            && !columns.Split(',').Any(column => column.Split(':', StringSplitOptions.TrimEntries) is [_, "metric", ..])
            && (parameters.ContainsKey(ImportParameters.Database) || TableRole().IsMatch(columns)));

    /// <exception cref="InvalidDataException">There is no name for the measurement.</exception>
    public TableRequest CreateRequest()
    {
        string measurement = parameters.GetValueOrDefault(TableRequest.MeasurementParameter)
            ?? (name == StandardInput ? "" : ColumnNames.Normalize(Extensions().Replace(Path.GetFileName(name), "")));
        if (measurement.Length == 0)
        {
            throw new InvalidDataException("specify a name for its rows with --measurement");
        }

        string? ofAddress = Address is null ? null : new WriteAddress(Address).Duplicates;
        var request = TableRequest.Read(
            key => parameters.GetValueOrDefault(key) ?? (key == ImportParameters.Duplicates ? ofAddress : null),
            measurement,
            Timestamps.FromDateTimeOffset(TimeProvider.System.GetUtcNow()));
        return request with
        {
            LikelyZones = TimeZoneInfo.Local.Id.EndsWith("UTC", StringComparison.Ordinal) ? [] : [TimeZoneInfo.Local.Id],
            Import = request.Import with { ReserveMemory = Reserve, ExtraLabels = Address is null ? [] : [.. new WriteAddress(Address).ExtraTags] },
        };
    }

    public void Note(string message) => note(message);

    /// <summary>Reads a file whose text has been opened to detect its format.</summary>
    public async IAsyncEnumerable<TextChunk> ReadAsync(Stream bytes, ImportText text, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (!bytes.CanSeek && !text.Sample.IsComplete)
        {
            note("The rows are written when the input ends, after all have been checked.");
        }

        // The copy of a pipe is UTF-8 whatever encoding is stated, as its byte order mark says.
        byte[] mark = text.SourceEncoding is not null || parameters.ContainsKey(ImportParameters.TextEncoding) ? [0xEF, 0xBB, 0xBF] : [];
        await using Stream? copy = bytes.CanSeek ? null : await Scratch.CopyAsync(text.Reader.AsStream(leaveOpen: true), mark, cancellationToken);
        await text.DisposeAsync();
        await foreach (TextChunk chunk in ReadAsync(copy ?? bytes, cancellationToken))
        {
            yield return chunk;
        }
    }

    /// <summary>Reads a seekable file of CSV, JSON or a workbook.</summary>
    public async IAsyncEnumerable<TextChunk> ReadAsync(Stream bytes, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var input = new TableBytes(bytes, Scratch.Create) { Decode = PlainText.DecompressAsync };
        await foreach (TextChunk chunk in ReadAsync(CreateRequest(), input, cancellationToken))
        {
            yield return chunk;
        }
    }

    /// <summary>Checks all rows, prints the mapping and what becomes of them, and returns them unless this is a dry run.</summary>
    /// <exception cref="IOException">The table is ambiguous.</exception>
    public async IAsyncEnumerable<TextChunk> ReadAsync(TableRequest request, ITableInput input, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using TablePlan plan = await Tables.PrepareAsync(request, input, note, cancellationToken);
        CheckedTable rows = plan.Rows ?? throw new IOException(new TableAdvice(name, target, parameters, request.Measurement).Describe(plan, Tables.Mode));
        RowConverter outcome = rows.Outcome;
        note(Describe(rows.Mapping));
        string range = outcome.Extent.Rows > 0 ? $", {TableSuggestion.Describe(outcome.Extent.Range)}" : "";
        foreach (string message in plan.Notes(Tables.Mode).Prepend($"{Counted.Rows(outcome.Extent.Rows)} read, {outcome.RejectedRows:N0} rejected{range}"))
        {
            note(OptionText.Of(message));
        }

        string[] errors = [.. outcome.Errors.Select(error => $"line {error.Line}: {OptionText.Of(error.Reason)}: {error.Text}")];
        if (!plan.IsReady)
        {
            Tables.RejectedRows += outcome.RejectedRows;
            Array.ForEach([.. errors, "Nothing was written (--dry-run)."], note);
            yield break;
        }

        (TextChunk? held, long sentLines) = (null, 0);
        await foreach (LineBatch batch in rows.ReadLinesAsync(cancellationToken))
        {
            if (held is not null)
            {
                yield return held;
            }

            held = ChunkOf(batch, request, sentLines, isNumbered: outcome.Keys.IdenticalRows > 0);
            sentLines = batch.SourceLines.LastOrDefault(sentLines);
        }

        // The last chunk has all errors, so that a resumed import reports them too.
        held!.Errors = [.. errors.Select(error => $"{name}, {error}")];
        yield return held;
    }

    private static string Describe(TableMapping mapping)
    {
        TableColumn[] columns = [.. mapping.Columns.TimeKeys.Union(mapping.Columns.Samples.Select(sample => sample.Key)).Select(key => mapping.Columns[key])];
        (Dictionary<string, string> options, int fields) = (mapping.ToParameters(), columns.Count(column => column.IsField));
        string unlisted = "";
        if (fields > MaxListedFields && fields < columns.Length)
        {
            options[TableRequest.ColumnsParameter] = string.Join(',', columns.Where(column => !column.IsField));
            unlisted = $", with {fields:N0} fields";
        }

        return $"read as {TableAdvice.Options([new(TableRequest.MeasurementParameter, mapping.Request.Measurement), .. options])}{unlisted}";
    }

    private TextChunk ChunkOf(LineBatch batch, TableRequest request, long sentLines, bool isNumbered)
    {
        // An import resumes by these counts, so none may be 0, even within a JSON array on one line.
        var chunk = TextChunk.Copy(batch.Text.Span, int.CreateSaturating(Math.Max(1, batch.SourceLines.LastOrDefault() - sentLines)), sampleCount: 0);
        chunk.Origin = new ChunkOrigin(name, sentLines, LineProtocolPrecision.Nanoseconds, request.Import.Database)
        {
            Policy = request.Import.RetentionPolicy,
            SourceLines = [.. batch.SourceLines],
            Rules = request.Rules,
            IsNumbered = isNumbered,
        };
        return chunk;
    }

    // A growing table is briefly held twice.
    private void Reserve(long bytes)
    {
        long limitBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes * 2 / 3;
        if ((_reservedBytes += bytes) > limitBytes)
        {
            throw new InvalidDataException(
                $"it needs over {limitBytes >> 20} MiB of memory, so none of it was imported; sort its rows by time, or split it");
        }
    }

    [GeneratedRegex(@":(tag|field|float|integer|unsigned|boolean|string)\b")]
    private static partial Regex TableRole();

    [GeneratedRegex(@"(\.[A-Za-z]+)?(\.gz|\.zst)?\z")]
    private static partial Regex Extensions();
}
