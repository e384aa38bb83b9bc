using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Parquet;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Writing;
using Tsdb.Tool.Columnar;

namespace Tsdb.Tool.Sending;

/// <summary>Reads a Parquet file, one row group at a time, as metrics in JSON lines or as a table.</summary>
/// <param name="name">The file's path.</param>
/// <param name="parameters">The <see cref="ImportParameters"/> that the user has stated.</param>
/// <param name="note">Receives notices for the user.</param>
/// <param name="visit">Decides the time of each row.</param>
internal sealed class ParquetFile(string name, IReadOnlyDictionary<string, string> parameters, Action<string> note, RowVisitor visit)
{
    private const int ChunkBytes = 4 << 20;
    private const long MaxValuesPerRowGroup = 50_000_000; // at about 40 bytes each in memory

    private readonly Dictionary<string, string> _destination = ImportParameters.DestinationOf(parameters);

    /// <summary>Reads the rows.</summary>
    /// <param name="file">The file.</param>
    /// <param name="table">Reads it as a table, if it is one. So is a file for a database that cannot be read as metrics.</param>
    /// <param name="isTable">Whether the user has said so.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="InvalidDataException">The file is corrupt or ambiguous.</exception>
    public async IAsyncEnumerable<TextChunk> ReadAsync(Stream file, TableFile table, bool isTable, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using ParquetReader reader = await DecodeAsync(() => ParquetReader.CreateAsync(file, cancellationToken: cancellationToken));
        ColumnRoles? roles = await DecodeAsync(async () =>
        {
            await DataChecksum.VerifyAsync(file, reader.CustomMetadata.GetValueOrDefault(DataChecksum.Key), cancellationToken);
            return isTable ? null : FindMetrics(reader);
        });
        await foreach (TextChunk chunk in roles is null ? ReadTableAsync(reader, table, cancellationToken) : ReadMetricsAsync(reader, roles, cancellationToken))
        {
            yield return chunk;
        }
    }

    private ColumnRoles? FindMetrics(ParquetReader reader)
    {
        try
        {
            return ColumnRoles.Of(reader.Schema.Fields, Path.GetFullPath(name), parameters.GetValueOrDefault(ImportParameters.Columns));
        }
        catch (InvalidDataException) when (parameters.ContainsKey(ImportParameters.Database) && !parameters.ContainsKey(ImportParameters.Columns))
        {
            return null;
        }
    }

    private IAsyncEnumerable<TextChunk> ReadTableAsync(ParquetReader reader, TableFile table, CancellationToken cancellationToken)
    {
        TableRequest request = table.CreateRequest();
        IEnumerable<string> unreadable = reader.Schema.Fields.Where(field => ColumnKinds.Of(field) is ColumnKind.Map or ColumnKind.Unsupported)
            .Select(field => ColumnNames.Normalize(field.Name))
            .Except(request.Columns.Where(column => column.Role == ColumnRole.Ignore).Select(column => ColumnNames.Normalize(column.Key)));
        if (string.Join(',', unreadable.Select(key => $"{key}:ignore")) is { Length: > 0 } ignored)
        {
            throw new InvalidDataException($"it has columns of types that a row cannot hold; skip them with --columns {ignored}");
        }

        Dictionary<string, string> partitions = ColumnRoles.PartitionsOf(reader.Schema.Fields, Path.GetFullPath(name));
        request = request with { Columns = [.. partitions.Keys.Select(key => new TableColumn(key, ColumnRole.Tag)), .. request.Columns] };
        IAsyncEnumerable<TableRow> rows = ReadRowsAsync(reader, partitions, cancellationToken);
        return table.ReadAsync(request, new TableSource(rows), again: rows, cancellationToken);
    }

    private static async IAsyncEnumerable<TableRow> ReadRowsAsync(
        ParquetReader reader, Dictionary<string, string> partitions, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string[] names = [.. reader.Schema.Fields.Select(field => field.Name), .. partitions.Keys];
        TableCell[] constants = [.. partitions.Values.Select(value => ColumnCells.Cell(value, CellKind.Text))];
        long number = 0;
        foreach (ParquetRowGroupReader group in GroupsOf(reader))
        {
            var columns = new List<Func<int, TableCell>>();
            foreach (Parquet.Schema.Field field in reader.Schema.Fields)
            {
                columns.Add(await DecodeAsync(() => ColumnCells.ReadAsync(new ColumnReader(group, number, cancellationToken), field)));
            }

            for (int row = 0; row < group.RowCount; row++)
            {
                yield return new TableRow(++number, names, [.. columns.Select(cellAt => cellAt(row)), .. constants]);
            }
        }
    }

    private static IEnumerable<ParquetRowGroupReader> GroupsOf(ParquetReader reader) => reader.RowGroups.Where(group => group.RowCount != 0).Select(group =>
        group.RowGroup.Columns.Sum(column => Math.Abs((double)(column.MetaData?.NumValues ?? 0))) <= MaxValuesPerRowGroup
            ? group
            : throw new InvalidDataException($"a row group has more than {MaxValuesPerRowGroup:N0} values; write the file with smaller row groups"));

    private async IAsyncEnumerable<TextChunk> ReadMetricsAsync(
        ParquetReader reader, ColumnRoles roles, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (parameters.Keys.Except([ImportParameters.Columns, ImportParameters.Precision, ImportParameters.Duplicates, .. _destination.Keys]).Any())
        {
            throw new InvalidDataException("of the options that describe a file, only --columns and --precision apply to Parquet without --measurement");
        }

        if (parameters.ContainsKey(ImportParameters.Database) && roles.Metrics.Exists(metric => metric.Name is not null))
        {
            note($"{name}: read as one metric per column; for rows with fields, specify --measurement");
        }

        if (roles.PathLabels.Count > 0)
        {
            note($"{name}: labels from the path: {string.Join(", ", roles.PathLabels.Select(label => $"{label.Key}={label.Value}"))}");
        }

        long rowsBefore = 0;
        foreach (ParquetRowGroupReader group in GroupsOf(reader))
        {
            RowGroupLines rows = await DecodeAsync(() => RowGroupLines.ReadAsync(new ColumnReader(group, rowsBefore, cancellationToken), roles, UnitNs()));
            rows.Visit(visit);
            for (int row = 0; row < rows.Count;)
            {
                if (TakeChunk(rows, rowsBefore, ref row) is { } chunk)
                {
                    yield return chunk;
                }
            }

            rowsBefore += rows.Count;
        }
    }

    // Parquet.Net reports corrupt input with whichever exception its decoders run into.
    private static async Task<T> DecodeAsync<T>(Func<Task<T>> decode)
    {
        try
        {
            return await decode();
        }
        catch (Exception failure) when (failure is not (InvalidDataException or OperationCanceledException))
        {
            throw new InvalidDataException($"the file is truncated, corrupt, or not in a supported form of Parquet ({failure.Message.TrimEnd('.')})", failure);
        }
    }

    private long? UnitNs() =>
        parameters.TryGetValue(ImportParameters.Precision, out string? text) && LineProtocolPrecisions.TryParseV1(text, out LineProtocolPrecision unit)
            ? LineProtocolPrecisions.NsPerUnit(unit)
            : null;

    // Null if the rows have no samples.
    private TextChunk? TakeChunk(RowGroupLines rows, long rowsBefore, ref int row)
    {
        var text = new ArrayBufferWriter<byte>();
        var firstRows = new List<long>();
        long samples = 0;
        while (row < rows.Count && text.WrittenCount < ChunkBytes)
        {
            long number = rowsBefore + row + 1;
            try
            {
                (row, int lines, int count) = rows.Write(row, text);
                firstRows.AddRange(Enumerable.Repeat(number, lines));
                samples += count;
            }
            catch (JsonException failure)
            {
                throw new InvalidDataException($"a histogram of the series in row {number} is not JSON", failure);
            }
        }

        if (samples == 0)
        {
            return null;
        }

        var chunk = TextChunk.Copy(text.WrittenSpan, firstRows.Count, samples);
        chunk.Origin = new ChunkOrigin(name, 0, LineProtocolPrecision.Nanoseconds, null)
        {
            Format = ImportFormat.JsonLines,
            Parameters = _destination,
            FirstRows = firstRows,
        };
        return chunk;
    }
}
