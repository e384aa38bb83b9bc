using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Statistics;

/// <summary>Keeps the top N of many counts, allocating strings only for those it keeps. Not thread-safe.</summary>
internal sealed class TopCounts(int limit)
{
    private readonly PriorityQueue<string, long> _kept = new(); // min-heap

    /// <summary>Offers a count of a name, or of <c>name=value</c> when there is a value.</summary>
    public void Offer(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, long count)
    {
        bool isFull = _kept.Count == limit;
        if (count == 0 || (isFull && _kept.TryPeek(out _, out long least) && count <= least))
        {
            return;
        }

        if (isFull)
        {
            _kept.Dequeue();
        }

        string text = Text.UTF8.GetString(name);
        _kept.Enqueue(value.IsEmpty ? text : $"{text}={Text.UTF8.GetString(value)}", count);
    }

    /// <summary>The kept counts in descending order, with ties sorted by name.</summary>
    public IReadOnlyList<NamedCount> Sorted() =>
    [
        .. _kept.UnorderedItems.Select(item => new NamedCount(item.Element, item.Priority))
            .OrderByDescending(count => count.Count).ThenBy(count => count.Name, StringComparer.Ordinal),
    ];
}
