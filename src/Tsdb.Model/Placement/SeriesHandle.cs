namespace Tsdb.Model.Placement;

/// <summary>Identifies a series to the engine by shard and slot instead of by labels.</summary>
/// <remarks>Ingest caches keep handles. A handle is valid only for the engine instance that issued it.</remarks>
/// <param name="Shard">The shard's index, 0-based.</param>
/// <param name="Series">The series within the shard.</param>
internal readonly record struct SeriesHandle(ushort Shard, SeriesRef Series);
