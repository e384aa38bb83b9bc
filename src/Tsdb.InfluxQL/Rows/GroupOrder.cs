using Tsdb.InfluxQL.Analysis;
using Tsdb.Model.Labels;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Pages the series of a result.</summary>
internal static class GroupOrder
{
    /// <summary>Returns a function that takes the sorted groups of each measurement which <c>SLIMIT</c> and <c>SOFFSET</c> select; null for all.</summary>
    public static Func<List<Group>, List<Group>>? Paging(this SelectPlan plan) => plan.Series == default
        ? null
        : groups => [.. groups.GroupBy(group => group.Name).SelectMany(same => same.Intersect(plan.Series.Of(same.OrderBy(KeyOf, Utf8Order.Instance))))];

    // InfluxDB counts series in another order than it returns them, unless all have the same tags: by the names of those with a value, and then the values.
    private static string KeyOf(Group group)
    {
        Label[] present = Array.FindAll(group.Tags, tag => tag.Value.Length > 0);
        return string.Join('|', present.Select(tag => tag.Name).Concat(present.Select(tag => tag.Value)));
    }
}
