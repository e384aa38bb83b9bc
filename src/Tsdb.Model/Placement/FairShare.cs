namespace Tsdb.Model.Placement;

/// <summary>Divides a pool among tenants: its last quarter goes only to a tenant that holds no more than what remains free.</summary>
/// <remarks>So several tenants that take all they can still leave some for the next one, and no capacity is set aside for each idle tenant.</remarks>
internal static class FairShare
{
    /// <summary>The most that one tenant can hold.</summary>
    public static long MaxOf(long capacity) => capacity - (capacity / 4);

    /// <summary>Returns true if a tenant may hold an amount.</summary>
    /// <param name="own">What the tenant would hold.</param>
    /// <param name="total">What all tenants would hold, including this one.</param>
    /// <param name="capacity">The size of the pool.</param>
    public static bool Allows(long own, long total, long capacity) => total <= MaxOf(capacity) || own <= capacity - total;

    /// <summary>Returns how much more <see cref="Allows"/> grants to a tenant, given what it and all tenants hold now. Negative if it holds too much.</summary>
    public static long RoomFor(long own, long total, long capacity) => Math.Max(MaxOf(capacity) - total, (capacity - total - own) >> 1);
}
