namespace Tsdb.Storage.State;

/// <summary>Where state records come from, which decides when the WAL accepts them.</summary>
internal enum StateOrigin
{
    /// <summary>Accepted only on a primary.</summary>
    Client,

    /// <summary>Accepted in any role.</summary>
    Primary,

    /// <summary>Accepted even on a full disk, because the <see cref="StateOverflow"/> has them.</summary>
    Overflow,
}
