namespace Tsdb.Server.Access;

/// <summary>Lets somebody in who knows its secret, of which only a hash is kept. Immutable.</summary>
/// <param name="Name">What people call it.</param>
/// <param name="Hash">SHA-256 of the secret, in hexadecimal. A secret is random and long, so nothing slower is needed.</param>
/// <param name="Rights">What it allows.</param>
/// <param name="Created">When it was made.</param>
/// <param name="Expires">When it ends; null for never.</param>
internal sealed record AccessToken(string Name, string Hash, AccessRights Rights, DateTimeOffset Created, DateTimeOffset? Expires)
{
    /// <summary>The tenants that it was made for, separated by commas; null for a token that names none, see <see cref="TenantReach.Of"/>.</summary>
    public string? Tenants { get; init; }

    /// <summary>The same, one by one.</summary>
    public string[] TenantNames => Tenants?.Split(',') ?? [];

    /// <summary>Whose data it is for.</summary>
    public TenantReach Reach => TenantReach.Of(TenantNames, Rights);

    /// <summary>True when others can be made with it, now and for ever.</summary>
    public bool MakesOthers => Rights.HasFlag(AccessRights.Admin) && Expires is null && Reach.IsAll;

    /// <summary>Says whether its time is over.</summary>
    public bool HasExpired(TimeProvider time) => Expires is { } end && time.GetUtcNow() >= end;
}
