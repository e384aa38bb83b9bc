using System.Net;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Http;

/// <summary>Handles URLs, which may contain a user name and a password.</summary>
internal static class HttpUrls
{
    /// <summary>Reads a URL's text, as a secret if it may have a password; empty if it is absent.</summary>
    public static string Read(YamlValue value) => (value.Text()?.Contains('@', StringComparison.Ordinal) == true ? value.Secret() : value.Text()) ?? "";

    /// <summary>Parses an absolute HTTP or HTTPS URL; null for anything else.</summary>
    public static Uri? Parse(string text) => Uri.TryCreate(WithHost(text), UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https" ? url : null;

    /// <summary>Inserts the loopback address into a URL that has only a port, such as <c>http://:9100</c>. In Go, that means this machine.</summary>
    public static string WithHost(string text)
    {
        int start = text.IndexOf("://", StringComparison.Ordinal) + 3;
        ReadOnlySpan<char> rest = start < 3 ? [] : text.AsSpan(start);
        ReadOnlySpan<char> authority = rest.IndexOfAny("/?#") is >= 0 and int end ? rest[..end] : rest;
        int host = authority.LastIndexOf('@') + 1;
        return authority[host..] is [':', >= '0' and <= '9', ..] ? text.Insert(start + host, "127.0.0.1") : text;
    }

    /// <summary>Returns the URL as it was written, but with <c>xxxxx</c> for its password, or for a user name without one.</summary>
    public static string Redact(Uri url) => url.UserInfo.Length == 0 ? url.OriginalString
        : $"{url.Scheme}://{(url.UserInfo.Split(':', 2) is [string user, _] ? $"{user}:" : "")}{UrlSecrets.Mask}@{url.Authority}{url.PathAndQuery}";

    /// <summary>Returns the URL's user name and password; null if it has none.</summary>
    public static NetworkCredential? UserOf(Uri url) => url.UserInfo.Length > 0 && url.UserInfo.Split(':', 2) is var parts
        ? new NetworkCredential(Uri.UnescapeDataString(parts[0]), Uri.UnescapeDataString(parts.ElementAtOrDefault(1) ?? ""))
        : null;

    /// <summary>Returns the authorization header for the URL's user name and password; null if it has none.</summary>
    public static string? BasicOf(Uri url) => UserOf(url) is { } user ? Basic(user.UserName, user.Password) : null;

    /// <summary>Returns an authorization header for basic authentication.</summary>
    public static string Basic(string user, string password) => $"Basic {Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes($"{user}:{password}"))}";
}
