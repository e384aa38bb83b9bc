namespace Tsdb.Storage.Postings;

/// <summary>A position in a posting list; see <see cref="IPairReader.Read"/>.</summary>
internal struct PostingWalk
{
    /// <summary>The number of entries that are neither read nor skipped.</summary>
    public int Left;

    /// <summary>The next entry if <see cref="RunLength"/> is not 0; otherwise the number after the last entry read.</summary>
    public uint Next;

    /// <summary>How many of the entries left are known to be consecutive numbers from <see cref="Next"/>.</summary>
    public int RunLength;

    /// <summary>Where the entries after that run are stored.</summary>
    public uint Position;

    /// <summary>The cost of the walk so far.</summary>
    public long Cost;

    /// <summary>A sorted copy of the list, if it is stored unsorted.</summary>
    public uint[]? Sorted;

    /// <summary>Takes entries of the run that are at least <paramref name="from"/>, drops those below, and returns how many were written.</summary>
    public int TakeRun(uint from, Span<uint> into)
    {
        int skipped = (int)Math.Clamp((long)from - Next, 0, RunLength);
        int count = Math.Min(RunLength - skipped, into.Length);
        PostingSets.FillRun(Next + (uint)skipped, into[..count]);
        Next += (uint)(skipped + count);
        RunLength -= skipped + count;
        Left -= skipped + count;
        return count;
    }
}
