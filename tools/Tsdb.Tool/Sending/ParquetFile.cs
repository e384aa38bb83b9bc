using System.Buffers;
using System.Text.Json;
using Tsdb.Import;
using Tsdb.Import.Columnar;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Inputs;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Tool.Columnar;

namespace Tsdb.Tool.Sending;

/// <summary>Reads a Parquet file, one row group at a time, as metrics in JSON lines or as a table.</summary>
internal sealed class ParquetFile
{
    private const int ChunkBytes = 4 << 20;

    private readonly PassMemory _memory = new(reserve: null);
    private readonly Stream _file;
    private readonly string _name;
    private readonly IReadOnlyDictionary<string, string> _parameters;
    private readonly Dictionary<string, string> _destination;
    private readonly ParquetFooter _footer;
    private readonly IEnumerable<ColumnReader> _groups;
    private ColumnRoles? _metrics;

    private ParquetFile(Stream file, string name, IReadOnlyDictionary<string, string> parameters, CancellationToken cancellationToken)
    {
        (_file, _name, _parameters, _destination) = (file, name, parameters, ImportParameters.DestinationOf(parameters));
        _footer = ParquetFooter.Read(file, _memory);
        _groups = _footer.ReadGroups(file, _memory, cancellationToken);
    }

    /// <summary>True if the user has said so, or if the file is for a database and does not name its series.</summary>
    public bool IsTable => _metrics is null;

    /// <param name="file">The file.</param>
    /// <param name="name">Its path.</param>
    /// <param name="parameters">The <see cref="ImportParameters"/> that the user has stated.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="InvalidDataException">The file is corrupt or ambiguous.</exception>
    public static async Task<ParquetFile> OpenAsync(
        Stream file, string name, IReadOnlyDictionary<string, string> parameters, CancellationToken cancellationToken)
    {
        var opened = new ParquetFile(file, name, parameters, cancellationToken);
        await DataChecksum.VerifyAsync(file, opened._footer.Checksum, cancellationToken);
        opened._metrics = TableFile.IsDescribedBy(parameters) ? null : opened.FindMetrics();
        return opened;
    }

    public IAsyncEnumerable<TextChunk> ReadMetricsAsync(Action<string> note) => ReadMetrics(_metrics!, note).ToAsyncEnumerable();

    public IAsyncEnumerable<TextChunk> ReadTableAsync(TableFile table, CancellationToken cancellationToken)
    {
        if (_footer.RowGroups.Count == 0)
        {
            table.Note("The file has no rows."); // Spark writes such a file for an empty partition
            return AsyncEnumerable.Empty<TextChunk>();
        }

        Dictionary<string, string> partitions = ColumnRoles.PartitionsOf(_footer.Columns, Path.GetFullPath(_name));
        TableRequest request = table.CreateRequest();
        request = request with { Columns = [.. partitions.Keys.Select(key => new TableColumn(key, ColumnRole.Tag)), .. request.Columns] };
        return table.ReadAsync(request, new ParquetTable(_file, _footer, partitions, _memory), cancellationToken);
    }

    private static (int End, int Lines, int Samples) WriteLines(RowGroupLines rows, int row, long number, ArrayBufferWriter<byte> text)
    {
        try
        {
            return rows.Write(row, text);
        }
        catch (JsonException failure)
        {
            throw new InvalidDataException($"a histogram of the series in row {number} is not JSON", failure);
        }
    }

    private ColumnRoles? FindMetrics()
    {
        bool prefersTable = _parameters.ContainsKey(ImportParameters.Database) && !_parameters.ContainsKey(ImportParameters.Columns);
        try
        {
            var roles = ColumnRoles.Of(_footer.Columns, Path.GetFullPath(_name), _parameters.GetValueOrDefault(ImportParameters.Columns));
            return prefersTable && !roles.NamesSeries ? null : roles;
        }
        catch (InvalidDataException) when (prefersTable)
        {
            return null;
        }
    }

    private IEnumerable<TextChunk> ReadMetrics(ColumnRoles roles, Action<string> note)
    {
        if (_parameters.Keys.Except([ImportParameters.Columns, ImportParameters.Precision, .. _destination.Keys]).Any())
        {
            throw new InvalidDataException("of the options that describe a file, only --columns and --precision apply to Parquet that is read as metrics");
        }

        if (roles.PathLabels.Count > 0)
        {
            note($"The path gives the labels {string.Join(", ", roles.PathLabels.Select(label => $"{label.Key}={label.Value}"))}.");
        }

        var origin = new ChunkOrigin(_name, 0, LineProtocolPrecision.Nanoseconds, null)
        {
            Format = ImportFormat.JsonLines,
            Parameters = _destination,
            IsWhole = ImportParameters.Read(ImportFormat.JsonLines, _destination.GetValueOrDefault).KeepsDuplicates,
        };
        (var text, List<long> firstRows, long samples, long rowsBefore) = (new ArrayBufferWriter<byte>(), [], 0, 0);
        foreach (ColumnReader group in _groups)
        {
            var rows = RowGroupLines.Read(group, roles, UnitNs());
            for (int row = 0; row < rows.Count;)
            {
                long number = rowsBefore + row + 1;
                (row, int lines, int count) = WriteLines(rows, row, number, text);
                firstRows.AddRange(Enumerable.Repeat(number, lines));
                samples += count;
                ChunkOrigin.CheckWholeSize(text.WrittenCount);
                if ((text.WrittenCount >= ChunkBytes || row == rows.Count) && !origin.IsWhole && Take() is { } chunk)
                {
                    yield return chunk;
                }
            }

            rowsBefore += rows.Count;
        }

        if (Take() is { } whole)
        {
            yield return whole;
        }

        // Null if the rows have no samples.
        TextChunk? Take()
        {
            TextChunk? chunk = samples == 0 ? null : TextChunk.Copy(text.WrittenSpan, firstRows.Count, samples);
            chunk?.Origin = origin with { FirstRows = firstRows };
            (firstRows, samples) = ([], 0);
            text.ResetWrittenCount();
            return chunk;
        }
    }

    private long? UnitNs() =>
        _parameters.TryGetValue(ImportParameters.Precision, out string? text) && LineProtocolPrecisions.TryParseV1(text, out LineProtocolPrecision unit)
            ? LineProtocolPrecisions.NsPerUnit(unit)
            : null;
}
