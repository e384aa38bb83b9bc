using System.Runtime.InteropServices;
using Tsdb.Model.Labels;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>A k-way merge that yields each distinct key once, in the order of <see cref="CanonicalLabels.Compare"/>. Not thread-safe.</summary>
/// <remarks>For text without a terminator, that order is bytewise.</remarks>
/// <typeparam name="TSequence">The kind of sequence.</typeparam>
internal sealed class KeyMerge<TSequence>
    where TSequence : class, IKeySequence
{
    private readonly IReadOnlyList<TSequence> _sequences;
    private readonly List<int> _holders = [];
    private readonly int[] _heap; // binary min-heap of the other unfinished sequences
    private int _heapCount; // the heap's size

    /// <summary>Creates an iterator positioned before the first key.</summary>
    /// <param name="sequences">The sequences, each positioned before its first key.</param>
    public KeyMerge(IReadOnlyList<TSequence> sequences)
    {
        _sequences = sequences;
        _heap = new int[sequences.Count];
        for (int i = 0; i < sequences.Count; i++)
        {
            AdvanceAndPush(i);
        }
    }

    /// <summary>The sequences that have the current key, by their index, ascending; valid until the next move.</summary>
    public ReadOnlySpan<int> Holders => CollectionsMarshal.AsSpan(_holders);

    /// <summary>The current key, valid until the next move.</summary>
    public ReadOnlySpan<byte> Key => _sequences[_holders[0]].Key;

    /// <summary>Advances to the next key; returns false at the end.</summary>
    public bool MoveNext()
    {
        foreach (int holder in _holders)
        {
            AdvanceAndPush(holder);
        }

        _holders.Clear();
        while (_heapCount > 0 && (_holders.Count == 0 || _sequences[_heap[0]].Key.SequenceEqual(Key)))
        {
            _holders.Add(_heap[0]);
            Pop();
        }

        return _holders.Count > 0;
    }

    private void AdvanceAndPush(int sequence)
    {
        if (!_sequences[sequence].MoveNext())
        {
            return;
        }

        int index = _heapCount++;
        while (index > 0 && IsBefore(sequence, _heap[(index - 1) / 2]))
        {
            _heap[index] = _heap[(index - 1) / 2];
            index = (index - 1) / 2;
        }

        _heap[index] = sequence;
    }

    private void Pop()
    {
        int last = _heap[--_heapCount];
        int index = 0;
        while ((2 * index) + 1 < _heapCount)
        {
            int next = (2 * index) + 1;
            next += next + 1 < _heapCount && IsBefore(_heap[next + 1], _heap[next]) ? 1 : 0;
            if (!IsBefore(_heap[next], last))
            {
                break;
            }

            _heap[index] = _heap[next];
            index = next;
        }

        _heap[index] = last;
    }

    private bool IsBefore(int left, int right)
    {
        int order = CanonicalLabels.Compare(_sequences[left].Key, _sequences[right].Key);
        return order < 0 || (order == 0 && left < right);
    }
}
