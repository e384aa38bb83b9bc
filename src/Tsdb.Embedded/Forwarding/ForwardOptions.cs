using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Embedded.Forwarding;

/// <summary>The settings of forwarding, by which a central server gets an exact copy of the default tenant's data whenever the link allows.</summary>
/// <remarks>After a change of <see cref="Url"/>, <see cref="Labels"/> or <see cref="Match"/>, all stored data is sent again.</remarks>
public sealed record ForwardOptions
{
    private readonly LabelSet? _labels;

    /// <summary>The address of the server, such as <c>https://central:9201</c>; null (the default) for no forwarding.</summary>
    public Uri? Url { get; init; }

    /// <summary>An access token with the permission <c>ingest</c> or <c>write</c>, which also selects the tenant there; null for none.</summary>
    public string? Token { get; init; }

    /// <summary>Labels that tell this site from others, such as <c>site="a"</c>. They are added to each series.</summary>
    /// <remarks>
    /// They must be set when a directory first forwards to a target: to <see cref="LabelSet.Empty"/> if no other source writes the same series there.
    /// A series' own tag or field <c>site</c> arrives as <c>exported_site</c>.
    /// </remarks>
    public LabelSet Labels { get => _labels ?? LabelSet.Empty; init => _labels = value; }

    /// <summary>Series selectors, such as <c>{db="plant"}</c>, of which one must match; empty (the default) for all series.</summary>
    public IReadOnlyList<string> Match { get; init; } = [];

    /// <summary>The path of a PEM file with a client certificate and its intermediate ones; null for none. It is read again when it changes.</summary>
    public string? TlsCertificate { get; init; }

    /// <summary>The path of a PEM file with the key of <see cref="TlsCertificate"/>; null if that file has it.</summary>
    public string? TlsKey { get; init; }

    /// <summary>Sends the requests, as through a proxy; null for the default. It must not follow redirects, and is not disposed.</summary>
    public HttpMessageHandler? Handler { get; init; }

    /// <summary>Completes, in any way, once the database's host answers requests; null without a host.</summary>
    internal Task? Serving { get; init; }

    /// <summary>True if <see cref="Labels"/> was set, even to none.</summary>
    internal bool StatesLabels => _labels is not null;

    /// <summary>Describes the options without the token.</summary>
    public override string ToString() => $"{nameof(ForwardOptions)} {{ Host = {Url?.Authority}, Labels = {Labels}, Match = [{string.Join(", ", Match)}] }}";

    /// <summary>Says what is wrong with the options; null if nothing is. The text has neither the URL nor the token, which may be secret.</summary>
    internal string? FindError()
    {
        if (Url is null)
        {
            return null;
        }

        if (!Url.IsAbsoluteUri || Url.Scheme is not ("http" or "https"))
        {
            return "Forward:Url must start with http:// or https://.";
        }

        if (Url.UserInfo.Length + Url.Query.Length + Url.Fragment.Length > 0)
        {
            return "Forward:Url must have no user, password or parameters: use Forward:Token, which also selects the tenant.";
        }

        if (Token is not null && (Token.Length == 0 || Token.AsSpan().ContainsAnyExceptInRange('!', '~')))
        {
            return "Forward:Token must not be empty, or have blanks or characters outside ASCII.";
        }

        if (TlsKey is not null && TlsCertificate is null)
        {
            return "Forward:TlsKey needs Forward:TlsCertificate.";
        }

        if (TlsCertificate is not null && (Url.Scheme != Uri.UriSchemeHttps || Handler is not null))
        {
            return "Forward:TlsCertificate needs a Forward:Url that starts with https://, and cannot be combined with a Handler.";
        }

        return Labels.Where(label => !IsAddable(label)).Select(label => $"Forward:Labels cannot add {label.Name}: it is reserved, or cannot be a tag.")
            .Concat(Match.Select(SelectorError)).FirstOrDefault(error => error is not null);
    }

    private static bool IsAddable(Label label) => label.Name != SchemaNames.DatabaseLabel && !label.Name.StartsWith("__", StringComparison.Ordinal)
        && LineSyntax.IsTagKey(label.Name) && LineSyntax.IsTagValue(label.Value);

    private static string? SelectorError(string text)
    {
        try
        {
            SettingSelector.Parse(text);
            return null;
        }
        catch (FormatException error)
        {
            return $"Forward:Match is invalid: {error.Message}.";
        }
    }
}
