namespace Tsdb.Storage.Postings;

/// <summary>Reads the labels of many series of one index. Ascending series are cheapest. Not thread-safe.</summary>
internal abstract class LabelReader
{
    /// <summary>Returns the canonical labels of a series, valid until the next call.</summary>
    public abstract ReadOnlySpan<byte> Read(uint series);

    /// <summary>Returns what the reader has borrowed from its index. The reader must not be used afterward.</summary>
    public virtual void Close()
    {
    }
}
