using System.Collections.Immutable;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Registering;

/// <summary>Access tokens and tenants: the state that administrators change at run time and all nodes share. Immutable.</summary>
internal sealed record Registry
{
    private const string TokensKey = "Access:Tokens";
    private const string TenantsKey = "Access:Tenants";
    private const string SignInKeyKey = "Access:SignInKey";

    /// <summary>The tokens, keyed by hash.</summary>
    public ImmutableDictionary<string, AccessToken> Tokens { get; init; } = [];

    public TenantList Tenants { get; init; } = TenantList.Empty;

    /// <summary>The key that protects session cookies, in base64; null until the first sign-in.</summary>
    public string? SignInKey { get; init; }

    /// <summary>Returns the tokens sorted by name.</summary>
    public IReadOnlyList<AccessToken> ListTokens() => [.. Tokens.Values.OrderBy(token => token.Name, StringComparer.Ordinal)];

    /// <summary>Returns a copy with the tokens replaced.</summary>
    public Registry With(IEnumerable<AccessToken> tokens) => this with { Tokens = tokens.ToImmutableDictionary(token => token.Hash) };

    /// <summary>
    /// Returns a copy updated from cluster settings. Empty tokens or an empty key are ignored, so that another node cannot disable authentication.
    /// </summary>
    /// <exception cref="FormatException">A newer version wrote an entry.</exception>
    public Registry With(IEnumerable<(string Key, IReadOnlyList<string> Values)> settings) => settings.Aggregate(this, (registry, setting) => setting switch
    {
        (TokensKey, [_, ..]) => registry.With(setting.Values.Select(TokenFile.FromText)),
        (TenantsKey, _) => registry with { Tenants = Tenants.Parse(setting.Values) },
        (SignInKeyKey, [var key]) => registry with { SignInKey = key },
        _ => registry,
    });

    /// <summary>Returns the registry that has only what some cluster settings hold. It shares the unchanged tenants with this one.</summary>
    /// <exception cref="FormatException">A newer version wrote an entry.</exception>
    public Registry ReplacedBy(IReadOnlyList<(string Key, IReadOnlyList<string> Values)> settings) =>
        new Registry { Tenants = settings.Any(setting => setting.Key == TenantsKey) ? Tenants : TenantList.Empty }.With(settings);

    /// <summary>Returns the registry as cluster settings.</summary>
    public (string Key, IReadOnlyList<string> Values)[] ToSettings() =>
    [
        (TokensKey, [.. ListTokens().Select(TokenFile.ToText)]),
        (TenantsKey, Tenants.Lines),
        (SignInKeyKey, SignInKey is null ? [] : [SignInKey]),
    ];
}
