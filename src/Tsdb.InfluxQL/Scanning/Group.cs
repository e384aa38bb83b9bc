using Tsdb.Model.Labels;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>A series of the result: a measurement and the values of the <c>GROUP BY</c> tags.</summary>
internal sealed class Group(string name, Label[] tags)
{
    public string Name => name;

    public Label[] Tags => tags;

    /// <summary>What <see cref="Grouping.KeyOf(SourceSeries, IEnumerable{string})"/> returns for its series.</summary>
    public string Key => Grouping.KeyOf(tags.Select(tag => tag.Value));

    /// <summary>Orders the groups for <c>SLIMIT</c> and <c>SOFFSET</c>: the names of the tags that have a value, and then the values.</summary>
    public string PagingKey
    {
        get
        {
            Label[] present = Array.FindAll(tags, tag => tag.Value.Length > 0);
            return string.Join('|', present.Select(tag => tag.Name).Concat(present.Select(tag => tag.Value)));
        }
    }

    /// <summary>Orders the groups of one statement.</summary>
    public static int Compare(Group a, Group b)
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
internal sealed class Grouping(IReadOnlyList<string> keys, StatementContext context)
{
    private const int GroupBytes = 200;

    private readonly Dictionary<string, Group> _groups = [];

    /// <summary>Returns a string that is equal for series with the same values of the keys.</summary>
    public static string KeyOf(SourceSeries series, IEnumerable<string> keys) => KeyOf(keys.Select(series.Tag));

    public static string KeyOf(IEnumerable<string> values) => string.Concat(values.Select(value => $"{value.Length}:{value}"));

    public Group Of(SourceSeries series) => series.Group ??= Find(series);

    private Group Find(SourceSeries series)
    {
        string key = $"{KeyOf(series, keys)}/{series.Name}";
        if (!_groups.TryGetValue(key, out Group? group))
        {
            context.Budget.Take(GroupBytes + (4L * key.Length));
            _groups.Add(key, group = new Group(series.Name, [.. keys.Select(tag => new Label(tag, series.Tag(tag)))]));
        }

        return group;
    }
}
