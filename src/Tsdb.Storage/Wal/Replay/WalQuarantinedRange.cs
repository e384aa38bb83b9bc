namespace Tsdb.Storage.Wal.Replay;

/// <summary>A corrupt range of a WAL that replay skipped.</summary>
/// <param name="Path">The segment.</param>
/// <param name="OffsetBytes">The first corrupt byte.</param>
/// <param name="EndBytes">The exclusive end; equal to the start if the file is missing.</param>
/// <param name="Reason">A description of the problem, phrased to follow a colon.</param>
internal sealed record WalQuarantinedRange(string Path, long OffsetBytes, long EndBytes, string Reason);
