using System.Text.Json.Serialization;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Model.Text;
using Tsdb.Model.Time;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>The rows of a table within a time range that have some tags, and no other.</summary>
/// <param name="MinTimeNs">The first time.</param>
/// <param name="MaxTimeNs">The last time.</param>
/// <param name="Tags">The values of each tag; an empty one stands for its absence, and null for any.</param>
[JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)] // an editor in JavaScript would round the times
internal sealed record RowSelection(long MinTimeNs, long MaxTimeNs, IReadOnlyDictionary<string, string[]?> Tags)
{
    private const long MaxMovedNs = 999;

    private static readonly string[] Absent = [""];

    [JsonIgnore]
    public TimeRange Range => new(MinTimeNs, MaxTimeNs);

    public bool Contains(IReadOnlyList<Label> tags, long timeNs) => Range.Contains(timeNs)
        && Tags.Keys.Union(tags.Select(tag => tag.Name))
            .All(name => ValuesOf(name)?.Contains(tags.FirstOrDefault(tag => tag.Name == name).Value ?? "") != false);

    /// <summary>Returns true if a row could be in both, were their ranges the same.</summary>
    public bool SharesSeries(RowSelection other) =>
        Tags.Keys.Union(other.Tags.Keys).All(name => ValuesOf(name) is not { } own || other.ValuesOf(name)?.Intersect(own).Any() != false);

    public bool IsSameAs(RowSelection other) =>
        Range == other.Range && Tags.Keys.Union(other.Tags.Keys).All(name => (ValuesOf(name) ?? []).SequenceEqual(other.ValuesOf(name) ?? []));

    public RowSelection Within(TimeRange range) =>
        this with { MinTimeNs = Math.Max(MinTimeNs, range.MinTimeNs), MaxTimeNs = Math.Min(MaxTimeNs, range.MaxTimeNs) };

    /// <summary>Adds the rows that had its last time, and were moved to later nanoseconds. Times that are finer than milliseconds cannot show those.</summary>
    public RowSelection WithMovedRows()
    {
        long movedNs = ((MaxTimeNs % Timestamps.NsPerMillisecond) + Timestamps.NsPerMillisecond) % Timestamps.NsPerMillisecond;
        return Range.IsEmpty || movedNs > MaxMovedNs ? this : this with { MaxTimeNs = MaxTimeNs - movedNs + MaxMovedNs };
    }

    /// <summary>Returns the parts that are not in another selection. A tag with any value cannot be split, so its rows in that range are left out.</summary>
    private IEnumerable<RowSelection> Without(RowSelection other)
    {
        RowSelection shared = Within(other.Range);
        if (shared.Range.IsEmpty || !SharesSeries(other))
        {
            yield return this;
            yield break;
        }

        if (MinTimeNs < other.MinTimeNs)
        {
            yield return this with { MaxTimeNs = other.MinTimeNs - 1 };
        }

        if (MaxTimeNs > other.MaxTimeNs)
        {
            yield return this with { MinTimeNs = other.MaxTimeNs + 1 };
        }

        foreach (string name in Tags.Keys.Union(other.Tags.Keys))
        {
            if (other.ValuesOf(name) is { } taken && ValuesOf(name)?.Except(taken).ToArray() is [_, ..] rest)
            {
                yield return shared with { Tags = new Dictionary<string, string[]?>(Tags) { [name] = rest } };
            }
        }
    }

    /// <summary>Returns the parts that are in none of some others.</summary>
    public RowSelection[] Without(IEnumerable<RowSelection> others) =>
        others.Aggregate<RowSelection, RowSelection[]>([this], (parts, other) => [.. parts.SelectMany(part => part.Without(other))]);

    /// <summary>Returns the conditions on tags in InfluxQL, given all tags of the table.</summary>
    public IEnumerable<string> TagConditions(IEnumerable<string> tableTags) =>
        from name in Tags.Keys.Union(tableTags)
        let values = ValuesOf(name)
        where values is not null
        select $"{LineSyntax.Quote(name)}::tag =~ /^({string.Join('|', values.Select(RegexText.Quote)).Replace("/", @"\x2F", StringComparison.Ordinal)})$/";

    private string[]? ValuesOf(string tag) => Tags.GetValueOrDefault(tag, Absent);
}
