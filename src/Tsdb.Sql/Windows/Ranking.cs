using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;

namespace Tsdb.Sql.Windows;

/// <summary>The window functions that depend only on a row's position.</summary>
internal static class Ranking
{
    /// <summary>Returns the bits of a function's result, or null for another kind of function.</summary>
    public static Func<Place, long>? Of(AggregateCall call) => call.Name switch
    {
        "row_number" => place => place.Row + 1,
        "rank" => place => place.Peers.Start + 1,
        "dense_rank" => place => place.DenseRank,
        "percent_rank" => place => BitConverter.DoubleToInt64Bits((double)place.Peers.Start / Math.Max(1, place.RowCount - 1)),
        "cume_dist" => place => BitConverter.DoubleToInt64Bits((double)place.Peers.End / place.RowCount),
        "ntile" when WindowFunctions.IntegerOf(call.Arguments[0]) is { } tiles => place => TileOf(place, tiles),
        _ => null,
    };

    public static void Compute(Func<Place, long> function, RowOrder order, RowRange partition, Span<long> results)
    {
        for (int start = 0, end, denseRank = 1; start < partition.Count; start = end, denseRank++)
        {
            end = order.EndOfTie(partition.Start + start) - partition.Start;
            for (int row = start; row < end; row++)
            {
                results[partition.Start + row] = function(new Place(row, partition.Count, new RowRange(start, end), denseRank));
            }
        }
    }

    // As in standard SQL, the first tiles take the remaining rows, one each.
    private static int TileOf(Place place, int tiles)
    {
        (int size, int larger) = Math.DivRem(place.RowCount, tiles);
        return 1 + (place.Row < larger * (size + 1) ? place.Row / (size + 1) : (place.Row - larger) / size);
    }

    /// <summary>A row within its partition.</summary>
    internal readonly record struct Place(int Row, int RowCount, RowRange Peers, int DenseRank);
}
