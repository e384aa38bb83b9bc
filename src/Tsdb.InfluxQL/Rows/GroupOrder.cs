using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Orders and pages the series of a result.</summary>
internal static class GroupOrder
{
    /// <summary>Returns the groups that <c>SLIMIT</c> and <c>SOFFSET</c> select for each measurement, in output order.</summary>
    public static List<T> Arrange<T>(this SelectPlan plan, List<T> groups, Func<T, Group> groupOf)
    {
        groups.Sort((a, b) => Group.Compare(groupOf(a), groupOf(b)));

        // InfluxDB counts series in another order than it returns them, unless all have the same tags.
        List<T> page = plan.Series == default ? groups :
        [
            .. groups.GroupBy(one => groupOf(one).Name)
                .SelectMany(same => same.Intersect(plan.Series.Of(same.OrderBy(one => groupOf(one).PagingKey, Utf8Order.Instance)))),
        ];
        if (plan.IsDescending)
        {
            page.Reverse();
        }

        return page;
    }
}
