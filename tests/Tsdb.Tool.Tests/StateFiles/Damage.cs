namespace Tsdb.Tool.Tests.StateFiles;

/// <summary>What happens to a file.</summary>
internal enum Damage
{
    Deleted,
    Emptied,
    CutMidRecord,
    CutAtRecordBoundary,
    BitFlipped,
}
