namespace Tsdb.Model.Records;

/// <summary>What a <see cref="DuplicateGuard"/> knows of one call that writes a sequence of records. The guard's lock protects it.</summary>
internal sealed class RecordCall
{
    /// <summary>The era that only the records of this call have; 0 before the first.</summary>
    public ulong Era { get; set; }

    /// <summary>The number of records that the guard remembers in addition, until the call ends.</summary>
    public int ExtraRecords { get; set; }
}
