using Tsdb.Model.Labels;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Values;

namespace Tsdb.Tables.Scanning;

/// <summary>A series of the result: a measurement and the values of the <c>GROUP BY</c> tags.</summary>
internal sealed class Group(string name, Label[] tags)
{
    public string Name => name;

    public Label[] Tags => tags;

    /// <summary>Sorts groups, takes a page of them if there is one, and then applies the direction.</summary>
    public static List<Group> Arrange(IEnumerable<Group> groups, Func<List<Group>, List<Group>>? paging, bool isDescending)
    {
        List<Group> sorted = [.. groups];
        sorted.Sort(Compare);
        sorted = paging?.Invoke(sorted) ?? sorted;
        if (isDescending)
        {
            sorted.Reverse();
        }

        return sorted;
    }

    private static int Compare(Group a, Group b)
    {
        int order = Utf8Order.Instance.Compare(a.Name, b.Name);
        for (int i = 0; order == 0 && i < a.Tags.Length; i++)
        {
            order = Utf8Order.Instance.Compare(a.Tags[i].Value, b.Tags[i].Value);
        }

        return order;
    }
}

/// <summary>Assigns series to groups.</summary>
internal sealed class Grouping(IReadOnlyList<string> keys, BatchMemory memory)
{
    private const int GroupBytes = 200;

    private readonly Dictionary<string, Group> _groups = [];

    public IReadOnlyList<string> Keys => keys;

    public bool HasKeys => keys.Count > 0;

    /// <summary>Returns a string that is equal for series with the same values of the keys.</summary>
    public static string KeyOf(SourceSeries series, IEnumerable<string> keys) =>
        string.Concat(keys.Select(series.Tag).Select(value => $"{value.Length}:{value}"));

    public Group Of(SourceSeries series) => series.Group ??= Find(series);

    private Group Find(SourceSeries series)
    {
        string key = $"{KeyOf(series, keys)}/{series.Name}";
        if (!_groups.TryGetValue(key, out Group? group))
        {
            memory.Take(GroupBytes + (4L * key.Length));
            _groups.Add(key, group = new Group(series.Name, [.. keys.Select(tag => new Label(tag, series.Tag(tag)))]));
        }

        return group;
    }
}
