using System.ComponentModel;

namespace Tsdb.Model.Placement;

/// <summary>Identifies a series within one shard. Assigned in creation order; never reused in a data directory.</summary>
/// <param name="Value">The series' slot number.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct SeriesRef(uint Value);
