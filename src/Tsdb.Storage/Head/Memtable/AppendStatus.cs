namespace Tsdb.Storage.Head.Memtable;

/// <summary>The outcome of appending a sample. In every case the memtable now holds the value at that timestamp.</summary>
internal enum AppendStatus : byte
{
    /// <summary>The sample is the newest of its series.</summary>
    Appended,

    /// <summary>
    /// The sample is out of order and was stored in a later lane or a leaf. At read time it overrides an in-order sample with the same timestamp.
    /// </summary>
    Late,

    /// <summary>The sample replaced a different value with the same timestamp.</summary>
    Overwritten,

    /// <summary>An identical sample already existed; nothing changed.</summary>
    Duplicate,
}
