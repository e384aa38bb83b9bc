namespace Tsdb.Model.Elections;

/// <summary>What a <see cref="ReplicaClaim"/> asks for. The values are sent between nodes.</summary>
internal enum ClaimKind
{
    /// <summary>The replica takes part in the election.</summary>
    Compete = 0,

    /// <summary>The election is only read.</summary>
    Observe = 1,

    /// <summary>The replica takes the current term from a name that has turned out to be a target's own label.</summary>
    Replace = 2,
}
