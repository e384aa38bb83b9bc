using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Tsdb.Ingest.Importing;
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

    private readonly Dictionary<string, string> _destination = ImportParameters.DestinationOf(parameters);

    /// <summary>Reads the rows.</summary>
    /// <param name="file">The file.</param>
    /// <param name="table">Reads it as a table, if it is one. So is a file for a database that cannot be read as metrics.</param>
    /// <param name="isTable">Whether the user has said so.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="InvalidDataException">The file is corrupt or ambiguous.</exception>
    public async IAsyncEnumerable<TextChunk> ReadAsync(Stream file, TableFile table, bool isTable, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var footer = ParquetFooter.Read(file);
        await DataChecksum.VerifyAsync(file, footer.Checksum, cancellationToken);
        IEnumerable<ColumnReader> groups = GroupsOf(file, footer, cancellationToken);
        IAsyncEnumerable<TextChunk> chunks;
        if (!isTable && FindMetrics(footer) is { } roles)
        {
            chunks = ReadMetrics(groups, roles).ToAsyncEnumerable();
        }
        else if (footer.RowGroups.Count > 0)
        {
            Dictionary<string, string> partitions = ColumnRoles.PartitionsOf(footer.Columns, Path.GetFullPath(name));
            chunks = new ParquetTable(footer.Columns, partitions, groups).ReadAsync(table, cancellationToken);
        }
        else
        {
            note($"{name}: it has no rows"); // Spark writes such a file for an empty partition
            yield break;
        }

        await foreach (TextChunk chunk in chunks)
        {
            yield return chunk;
        }
    }

    private ColumnRoles? FindMetrics(ParquetFooter footer)
    {
        try
        {
            return ColumnRoles.Of(footer.Columns, Path.GetFullPath(name), parameters.GetValueOrDefault(ImportParameters.Columns));
        }
        catch (InvalidDataException) when (parameters.ContainsKey(ImportParameters.Database) && !parameters.ContainsKey(ImportParameters.Columns))
        {
            return null;
        }
    }

    private static IEnumerable<ColumnReader> GroupsOf(Stream file, ParquetFooter footer, CancellationToken cancellationToken)
    {
        long rowsBefore = 0;
        foreach (RowGroupChunks group in footer.RowGroups)
        {
            yield return new ColumnReader(file, group, rowsBefore, cancellationToken);
            rowsBefore += group.RowCount;
        }
    }

    private IEnumerable<TextChunk> ReadMetrics(IEnumerable<ColumnReader> groups, ColumnRoles roles)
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
        foreach (ColumnReader group in groups)
        {
            var rows = RowGroupLines.Read(group, roles, UnitNs());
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
