using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.Importing.Tables;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Time;

namespace Tsdb.Tool.Sending;

/// <summary>Reads a table, in any format, as chunks of line protocol.</summary>
/// <param name="name">The file's path.</param>
/// <param name="parameters">The parameters that the user has stated.</param>
/// <param name="target">The options of the command that say where the rows go, for messages.</param>
/// <param name="note">Receives notices for the user.</param>
internal sealed partial class TableFile(string name, IReadOnlyDictionary<string, string> parameters, IEnumerable<string> target, Action<string> note)
{
    /// <summary>The name of the file <c>-</c>.</summary>
    public const string StandardInput = "standard input";

    private const int ChunkBytes = 1 << 20;
    private const int ComparedRows = 300_000;

    /// <summary>Where the rows go; null for a data directory.</summary>
    public HttpTarget? Server { get; init; }

    /// <summary>The known keys by measurement, shared by the files of a command.</summary>
    public Dictionary<string, StoredKeys> Keys { get; init; } = [];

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

        var request = TableRequest.Read(parameters.GetValueOrDefault, measurement, Timestamps.FromDateTimeOffset(TimeProvider.System.GetUtcNow()));
        return request with { ComparedRows = ComparedRows, Import = request.Import with { MaxBodyBytes = long.MaxValue } };
    }

    /// <summary>Infers and prints the mapping, and converts the rows.</summary>
    /// <param name="request">From <see cref="CreateRequest"/>.</param>
    /// <param name="source">The table.</param>
    /// <param name="again">Its rows from the start, so that an ambiguity can be resolved by reading ahead; null for a pipe.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="IOException">The table is ambiguous.</exception>
    public async IAsyncEnumerable<TextChunk> ReadAsync(
        TableRequest request, TableSource source, IAsyncEnumerable<TableRow>? again, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using IAsyncEnumerator<TableRow> first = source.Rows.GetAsyncEnumerator(cancellationToken);
        StoredKeys keys = Keys.GetValueOrDefault(request.Measurement) ?? await ReadKeysAsync(request, cancellationToken);
        TableRequest continued = request with
        {
            StoredRole = keys.RoleOf,
            DeclaredRole = key => request.DeclaredRole(key) is { } role && !keys.HasOtherType(key, role) ? role : null,
        };
        TableMapping mapping = await TableMapping.InferAsync(source, first, continued);
        while (again is not null && mapping.Notation.NeedsMoreRows && await first.MoveNextAsync())
        {
            mapping.Notation.Add(first.Current);
        }

        if (mapping.Notation.Questions().ToArray() is [_, ..] questions)
        {
            throw new IOException(Describe(questions));
        }

        note($"{name}: read as {Join(OptionsOf([new(TableRequest.MeasurementParameter, request.Measurement), .. mapping.ToParameters()]))}");
        keys.Add(mapping.Columns);
        Keys[request.Measurement] = keys;
        var converter = new RowConverter(mapping);
        var text = new ArrayBufferWriter<byte>();
        var lines = new List<long>();
        long lastLine = 0;
        long sentLines = 0;
        await foreach (TableRow row in (again ?? mapping.AllRowsAsync(first)).WithCancellation(cancellationToken))
        {
            if (text.WrittenCount >= ChunkBytes)
            {
                yield return TakeChunk();
            }

            lastLine = row.Line;
            if (converter.Convert(row) is { IsEmpty: false } line)
            {
                text.Write(line);
                text.Write("\n"u8);
                lines.AddRange(Enumerable.Repeat(row.Line, line.Count((byte)'\n') + 1));
            }
        }

        // The last chunk has all errors, so that a resumed import reports them too.
        TextChunk last = TakeChunk();
        last.Errors = [.. converter.Errors.Select(error => $"{name}, line {error.Line}: {error.Reason}: {error.Text}")];
        yield return last;
        foreach (string message in converter.Notes().Prepend($"{converter.ConvertedRows:N0} rows read, {converter.RejectedRows:N0} rejected"))
        {
            note($"{name}: {message}");
        }

        TextChunk TakeChunk()
        {
            // An import resumes by these counts, so none may be 0, even within a JSON array on one line.
            var chunk = TextChunk.Copy(text.WrittenSpan, int.CreateSaturating(Math.Max(1, lastLine - sentLines)), sampleCount: 0);
            chunk.Origin = new ChunkOrigin(name, sentLines, LineProtocolPrecision.Nanoseconds, request.Import.Database)
            {
                Policy = request.Import.RetentionPolicy,
                SourceLines = [.. lines],
                IsRetimed = true,
            };
            sentLines = lastLine;
            text.ResetWrittenCount();
            lines.Clear();
            return chunk;
        }
    }

    private static string OptionOf(string parameter) => parameter == ImportParameters.Columns ? "--columns" : $"--{parameter.Replace('_', '-')}";

    private static IEnumerable<string> OptionsOf(IEnumerable<KeyValuePair<string, string>> values) =>
        values.SelectMany(value => (string[])[OptionOf(value.Key), value.Value]);

    private static string Join(IEnumerable<string> words) => string.Join(' ', words.Select(word => PlainWord().IsMatch(word) ? word : Quote(word)));

    private static string Quote(string word) =>
        OperatingSystem.IsWindows() ? $"\"{word}\"" : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private async Task<StoredKeys> ReadKeysAsync(TableRequest request, CancellationToken cancellationToken)
    {
        if (Server is not null && await Server.ReadKeysAsync(request, cancellationToken) is { } keys)
        {
            return keys;
        }

        note($"{name}: not compared with stored tags and fields; to add further files to {request.Measurement}, reuse --columns");
        return new StoredKeys([], []);
    }

    private string Describe(TableQuestion[] questions)
    {
        var answered = new Dictionary<string, string>(parameters);
        List<string> lines = [$"{name} is ambiguous, so none of it was imported."];
        foreach ((string parameter, string message, IReadOnlyList<string> known) in questions)
        {
            bool offersLocal = parameter == ImportParameters.TimeZone && !TimeZoneInfo.Local.Id.EndsWith("UTC", StringComparison.Ordinal);
            string[] choices = offersLocal ? [TimeZoneInfo.Local.Id, .. known] : [.. known.DefaultIfEmpty("FORMAT")];
            lines.Add($"  {message} Use {string.Join(" or ", choices.Select(choice => Join([OptionOf(parameter), choice])))}.");
            if (parameter == TableRequest.ColumnsParameter)
            {
                answered[ImportParameters.Columns] = $"{parameters.GetValueOrDefault(ImportParameters.Columns)},{choices[0]}".TrimStart(',');
            }
            else
            {
                answered[parameter] = choices[0];
            }
        }

        answered.TryAdd(TableRequest.MeasurementParameter, CreateRequest().Measurement);
        lines.Add("Check the choices in this command, and run it:");
        lines.Add($"  tsdb import {Join([name == StandardInput ? "-" : name, .. target, .. OptionsOf(answered)])}");
        return string.Join('\n', lines);
    }

    [GeneratedRegex(@":(tag|field|float|integer|unsigned|boolean|string)\b")]
    private static partial Regex TableRole();

    [GeneratedRegex(@"(\.[A-Za-z]+)?(\.gz|\.zst)?\z")]
    private static partial Regex Extensions();

    [GeneratedRegex(@"^[-\w+.,:/]+\z")]
    private static partial Regex PlainWord();
}
