using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Values;

namespace Tsdb.Tables.Scanning;

/// <summary>A series of the result: a measurement and the values of the <c>GROUP BY</c> tags.</summary>
internal sealed class Group(string name, Label[] tags)
{
    public string Name => name;

    public Label[] Tags => tags;

    /// <summary>The number of groups that its <see cref="Grouping"/> had before it.</summary>
    public int Number { get; init; }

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

    private readonly HashSet<Group> _groups = new(EqualityComparer<Group>.Create(AreEqual, HashOf));
    private (Table? Table, byte[][] Names) _labels; // of the keys, in the table of the last series

    public IReadOnlyList<string> Keys => keys;

    public bool HasKeys => keys.Count > 0;

    /// <summary>Returns a string that is equal for series with the same values of the keys.</summary>
    public static string KeyOf(SourceSeries series, IEnumerable<string> keys) =>
        string.Concat(keys.Select(series.Tag).Select(value => $"{value.Length}:{value}"));

    public Group Of(SourceSeries series) => series.Group ??= Find(series);

    private static bool AreEqual(Group? a, Group? b) => a!.Name == b!.Name && a.Tags.AsSpan().SequenceEqual(b.Tags);

    private static int HashOf(Group group)
    {
        int hash = group.Name.GetHashCode(StringComparison.Ordinal);
        foreach (Label tag in group.Tags)
        {
            hash = HashCode.Combine(hash, tag.Value.GetHashCode(StringComparison.Ordinal));
        }

        return hash;
    }

    private Group Find(SourceSeries series)
    {
        if (_labels.Table != series.Table)
        {
            _labels = (series.Table, [.. keys.Select(series.Table.LabelOf).Select(Encoding.UTF8.GetBytes)]);
        }

        var tags = new Label[_labels.Names.Length];
        long length = series.Name.Length;
        for (int i = 0; i < tags.Length; i++)
        {
            tags[i] = new Label(keys[i], Encoding.UTF8.GetString(CanonicalLabels.ValueOf(series.Labels.Canonical, _labels.Names[i])));
            length += tags[i].Value.Length;
        }

        var group = new Group(series.Name, tags) { Number = _groups.Count };
        if (_groups.Add(group))
        {
            memory.Take(GroupBytes + (4 * length));
            return group;
        }

        _groups.TryGetValue(group, out Group? known);
        return known!;
    }
}
