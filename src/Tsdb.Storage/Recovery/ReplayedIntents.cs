using Tsdb.Model.Samples;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Recovery;

/// <summary>Follows the replay of one shard: which writes it has whole, and the intents that other shards may need. Not thread-safe.</summary>
internal sealed class ReplayedIntents
{
    private readonly Queue<IntentPayload> _begun = [];
    private readonly List<IntentPayload> _announced = []; // of a write whose samples have not been seen
    private SequenceNumber _lastWrite;
    private int _awaited; // the samples of that write that are still to come, if it has an intent

    /// <summary>The intents of the writes of which this shard has samples, except those known to be durable in all shards.</summary>
    public IEnumerable<IntentPayload> Begun => _begun;

    /// <summary>True if some of the shard's part of a write is missing. A WAL loses only its end, so a later write proves that none is.</summary>
    public bool Lacks(SequenceNumber write) => _lastWrite < write || (_lastWrite == write && _awaited > 0);

    public void OnIntent(IntentPayload intent)
    {
        while (_begun.TryPeek(out IntentPayload? oldest) && oldest.Sequence <= intent.DurableThrough)
        {
            _begun.Dequeue();
        }

        _announced.Add(intent);
    }

    public void OnSamples(SequenceNumber write, int count)
    {
        _awaited = write == _lastWrite ? _awaited : 0;
        _lastWrite = write > _lastWrite ? write : _lastWrite;
        foreach (IntentPayload intent in _announced)
        {
            if (intent.Sequence == write)
            {
                _begun.Enqueue(intent);
                _awaited = intent.PartCount;
            }
        }

        _announced.Clear();
        _awaited -= count;
    }
}
