using Tsdb.Model.Time;

namespace Tsdb.Sql.Spans;

/// <summary>The points of a tag set that are nearest to a range, on one side of it.</summary>
internal readonly record struct Neighbors(Point Nearest, Point Next)
{
    public Neighbors With(Point point, bool isBefore) =>
        !point.Exists || IsAt(Nearest, point) || IsAt(Next, point) ? this
        : !Nearest.Exists || (point.TimeNs > Nearest.TimeNs) == isBefore ? new Neighbors(point, Nearest)
        : !Next.Exists || (point.TimeNs > Next.TimeNs) == isBefore ? new Neighbors(Nearest, point)
        : this;

    public int CountOutside(TimeRange range) => CountOutside(Nearest, range) + CountOutside(Next, range);

    private static bool IsAt(Point known, Point point) => known.Exists && known.TimeNs == point.TimeNs;

    private static int CountOutside(Point point, TimeRange range) => point.Exists && !range.Contains(point.TimeNs) ? 1 : 0;
}
