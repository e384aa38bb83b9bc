using Tsdb.Model.Files;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>
/// Tracks which parts of a mapped file have a verified checksum. Losing a page of any file invalidates all entries (<see cref="LostPages"/>). Safe for
/// concurrent use; a lost race costs a second check.
/// </summary>
/// <param name="count">The number of parts.</param>
internal sealed class CheckedParts(int count)
{
    private volatile Marks _marks = new(new int[(count + 31) / 32], LostPages: 0);

    /// <summary>Bytes of memory taken.</summary>
    public long MemoryBytes => (long)_marks.Bits.Length * sizeof(int);

    /// <summary>Returns true if a part has been verified.</summary>
    /// <param name="part">The part.</param>
    /// <param name="lostPages">The pages lost so far.</param>
    public bool Contains(int part, long lostPages)
    {
        Marks marks = _marks;
        return marks.LostPages == lostPages && (Volatile.Read(ref marks.Bits[part / 32]) & (1 << (part % 32))) != 0;
    }

    /// <summary>Marks a part as verified.</summary>
    /// <param name="part">The part.</param>
    /// <param name="lostPages">The pages lost before it was checked.</param>
    public void Add(int part, long lostPages)
    {
        Marks marks = _marks;
        if (marks.LostPages != lostPages)
        {
            _marks = marks = new Marks(new int[marks.Bits.Length], lostPages);
        }

        Interlocked.Or(ref marks.Bits[part / 32], 1 << (part % 32));
    }

    /// <summary>Marks every part as unchecked.</summary>
    public void Reset() => _marks = new Marks(new int[_marks.Bits.Length], _marks.LostPages);

    private sealed record Marks(int[] Bits, long LostPages);
}
