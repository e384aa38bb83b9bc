using System.IO.Hashing;
using Tsdb.Model.Labels;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>The series of one HA replica in one request, with the labels that they would be stored under. Not thread-safe.</summary>
internal sealed class SeriesSurvey(long seed)
{
    private const int MaxExamples = 16;

    private readonly HashSet<ulong> _hashes = [];
    private readonly PriorityQueue<LabelSet, ulong> _examples = new();
    private int _targets;

    /// <summary>The number of <c>up</c> series, which an exporter's labels never reach, and of all series.</summary>
    public (int Targets, int Series) Size => (_targets, _hashes.Count);

    /// <summary>A random choice of the series.</summary>
    public IEnumerable<LabelSet> Examples => _examples.UnorderedItems.Select(item => item.Element);

    public void Add(ReadOnlySpan<byte> canonical)
    {
        if (!_hashes.Add(XxHash3.HashToUInt64(canonical)))
        {
            return;
        }

        _targets += CanonicalLabels.ValueOf(canonical, LabelNames.MetricNameUtf8).SequenceEqual("up"u8) ? 1 : 0;
        _examples.Enqueue(LabelSet.FromTrusted(canonical), XxHash3.HashToUInt64(canonical, seed));
        if (_examples.Count > MaxExamples)
        {
            _examples.Dequeue();
        }
    }

    public bool Overlaps(SeriesSurvey other) => _hashes.Overlaps(other._hashes);
}
