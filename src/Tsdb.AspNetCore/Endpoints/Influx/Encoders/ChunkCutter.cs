using Tsdb.InfluxQL;

namespace Tsdb.AspNetCore.Endpoints.Influx.Encoders;

/// <summary>Some rows of a piece of a series.</summary>
internal readonly record struct RowRange(InfluxSeries Series, int Start, int Count);

/// <summary>The rows of one document of a chunked response.</summary>
/// <param name="Rows">The rows, all of one series.</param>
/// <param name="IsPartial">True if the series continues.</param>
internal sealed record Chunk(IReadOnlyList<RowRange> Rows, bool IsPartial);

/// <summary>Splits a statement's series into response chunks. It buffers the last one, since a chunk says whether more follow. Not thread-safe.</summary>
/// <param name="maxRows">The rows of a full chunk.</param>
internal sealed class ChunkCutter(int maxRows)
{
    private const long MaxBytes = 16 << 20; // beyond which a chunk takes no further piece

    private List<RowRange> _rows = [];
    private int _count;
    private long _sizeBytes;

    /// <summary>Adds a piece, and returns the chunks that it completes.</summary>
    public IEnumerable<Chunk> Add(InfluxSeries piece)
    {
        if (_rows.Count > 0 && (!piece.Continues || _sizeBytes >= MaxBytes))
        {
            yield return Take(piece.Continues);
        }

        int start = 0;
        do
        {
            if (_count == maxRows)
            {
                yield return Take(isPartial: true);
            }

            int count = Math.Min(maxRows - _count, piece.RowCount - start);
            _rows.Add(new RowRange(piece, start, count));
            (_count, start) = (_count + count, start + count);
        }
        while (start < piece.RowCount);

        _sizeBytes += piece.SizeBytes;
    }

    /// <summary>Returns the buffered rows, if any.</summary>
    public Chunk Take(bool isPartial)
    {
        var chunk = new Chunk(_rows, isPartial);
        (_rows, _count, _sizeBytes) = ([], 0, 0);
        return chunk;
    }
}
