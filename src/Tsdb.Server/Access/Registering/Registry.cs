using System.Collections.Immutable;

namespace Tsdb.Server.Access.Registering;

/// <summary>Who may come in, and which tenants there are: what an administrator changes while servers run, and what they all share. Immutable.</summary>
internal sealed record Registry
{
    private const string TokensKey = "Access:Tokens";
    private const string TenantsKey = "Access:Tenants";
    private const string SignInKeyKey = "Access:SignInKey";

    /// <summary>The tokens, by their hashes.</summary>
    public ImmutableDictionary<string, AccessToken> Tokens { get; init; } = [];

    /// <summary>The tenants, by their names.</summary>
    public ImmutableSortedDictionary<string, TenantEntry> Tenants { get; init; } =
        ImmutableSortedDictionary.Create<string, TenantEntry>(StringComparer.Ordinal);

    /// <summary>What protects the cookies of people who have signed in, in base64; null until the first one does.</summary>
    public string? SignInKey { get; init; }

    /// <summary>The tokens in the order of their names.</summary>
    public IReadOnlyList<AccessToken> ListTokens() => [.. Tokens.Values.OrderBy(token => token.Name, StringComparer.Ordinal)];

    /// <summary>The same with other tokens.</summary>
    public Registry With(IEnumerable<AccessToken> tokens) => this with { Tokens = tokens.ToImmutableDictionary(token => token.Hash) };

    /// <summary>The same with other tenants.</summary>
    public Registry With(IEnumerable<TenantEntry> tenants) =>
        this with { Tenants = tenants.ToImmutableSortedDictionary(tenant => tenant.Name, tenant => tenant, StringComparer.Ordinal) };

    /// <summary>The same with what other servers have. Tokens and key stay where those have none: no server opens its doors by hearsay.</summary>
    /// <exception cref="FormatException">A newer version made some of it.</exception>
    public Registry With(IEnumerable<(string Key, IReadOnlyList<string> Values)> settings) => settings.Aggregate(this, (registry, setting) => setting switch
    {
        (TokensKey, [_, ..]) => registry.With(setting.Values.Select(TokenFile.FromText)),
        (TenantsKey, _) => registry.With(setting.Values.Select(TenantFile.FromText)),
        (SignInKeyKey, [var key]) => registry with { SignInKey = key },
        _ => registry,
    });

    /// <summary>All of it as settings of a cluster.</summary>
    public (string Key, IReadOnlyList<string> Values)[] ToSettings() =>
    [
        (TokensKey, [.. ListTokens().Select(TokenFile.ToText)]),
        (TenantsKey, [.. Tenants.Values.Select(TenantFile.ToText)]),
        (SignInKeyKey, SignInKey is null ? [] : [SignInKey]),
    ];
}
