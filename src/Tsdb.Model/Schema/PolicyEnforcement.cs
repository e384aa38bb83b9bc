namespace Tsdb.Model.Schema;

/// <summary>Which durations of retention policies expire data. Each value deletes at least what those before it delete.</summary>
internal enum PolicyEnforcement
{
    /// <summary>None does.</summary>
    None,

    /// <summary>Those that are <see cref="PolicyEntry.IsConfirmed"/>.</summary>
    Confirmed,

    /// <summary>Also those of releases before 0.7.0.</summary>
    All,
}
