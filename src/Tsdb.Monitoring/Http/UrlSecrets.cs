using System.Text.RegularExpressions;

namespace Tsdb.Monitoring.Http;

/// <summary>Hides the credentials in URLs and addresses that are shown or logged. It works on text: they may be invalid, or inside another URL.</summary>
internal static partial class UrlSecrets
{
    public const string Mask = "xxxxx";

    private const string ParameterLabel = "__param_";

    /// <summary>For the URL of a service: hides the password, or a user name without one, and the values of all parameters.</summary>
    public static string HideAll(string url) => Parameter().Replace(HideUser(url), match => $"{match.Groups["name"]}={Mask}");

    /// <summary>For a target, whose parameters identify it: like <see cref="HideAll"/>, but keeps the parameters whose names do not suggest a secret.</summary>
    public static string Hide(string text) => Parameter().Replace(HideUser(text), match =>
    {
        (string name, string value) = (match.Groups["name"].Value, Uri.UnescapeDataString(match.Groups["value"].Value));
        return IsSecretParameter(name) ? $"{name}={Mask}"
            : Parameter().Replace(HideUser(value), inner => IsSecretParameter(inner.Groups["name"].Value) ? $"{inner.Groups["name"]}={Mask}" : inner.Value)
                is var hidden && hidden != value ? $"{name}={Uri.EscapeDataString(hidden)}"
            : match.Value;
    });

    /// <summary>Returns the value of a target's label as it may be shown.</summary>
    public static string HideLabel(string name, string value) => IsSecretLabel(name) ? Mask : name == "__meta_url" ? HideAll(value) : Hide(value);

    /// <summary>Returns true for a label that sets a parameter whose name suggests a secret.</summary>
    public static bool IsSecretLabel(string name) =>
        name.StartsWith(ParameterLabel, StringComparison.Ordinal) && IsSecretParameter(name[ParameterLabel.Length..]);

    public static bool IsSecretParameter(string name) => SecretName().IsMatch(name);

    private static string HideUser(string text) => text.Contains('@', StringComparison.Ordinal)
        ? User().Replace(text, match => $"{match.Groups["start"]}{match.Groups["user"]}{Mask}@")
        : text;

    // After a scheme, or as the start of an address such as user:password@host:9100. A password may contain an unescaped @.
    [GeneratedRegex(@"(?<start>://)(?<user>[^\s/?#:@]*:)?[^\s/?#]*@|^(?<user>[\w.%-]*:)[^\s/?#]*@")]
    private static partial Regex User();

    [GeneratedRegex(@"(?<=[?&])(?<name>[\w.%\[\]-]+)=(?<value>[^\s&#]+)")]
    private static partial Regex Parameter();

    [GeneratedRegex(@"token|secret|pass|pwd|key|auth|credential|signature|community|assertion|^(?:p|pw|sig|code|jwt)$", RegexOptions.IgnoreCase)]
    private static partial Regex SecretName();
}
