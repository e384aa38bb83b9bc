using System.Security.Claims;
using System.Text.Json;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Reads a claim by its name, or by a dotted path into nested objects such as Keycloak's <c>realm_access.roles</c>.</summary>
/// <remarks>Names may contain dots themselves (<c>https://example.org/roles</c>, a client <c>tsdb.example.org</c>), so every split is tried.</remarks>
internal static class ClaimPath
{
    private const string JsonValueType = "JSON"; // how the token library marks an object; a string that looks like one is not followed

    /// <summary>The values in the claims of a token.</summary>
    public static IEnumerable<string> ValuesOf(ClaimsPrincipal user, string path) => SplitScopes(path, user.Claims.SelectMany(claim =>
        claim.Type.Equals(path, StringComparison.OrdinalIgnoreCase) ? [claim.Value]
        : claim.ValueType == JsonValueType && RemainderAfter(path, claim.Type) is { } rest ? Find(JsonElement.Parse(claim.Value), rest)
        : []));

    /// <summary>The values in a JSON object, such as the UserInfo response.</summary>
    public static IEnumerable<string> ValuesOf(JsonElement claims, string path) => SplitScopes(path, Find(claims, path));

    // Only scopes are lists in one string (RFC 9068, 2.2.3). A group called "former tsdb-admin" must stay one value.
    private static IEnumerable<string> SplitScopes(string path, IEnumerable<string> values) =>
        path is "scope" or "scp" ? values.SelectMany(value => value.Split(' ', StringSplitOptions.RemoveEmptyEntries)) : values;

    private static IEnumerable<string> Find(JsonElement element, string path) => element.ValueKind != JsonValueKind.Object ? []
        : element.EnumerateObject().SelectMany(member =>
            member.Name == path ? Flatten(member.Value) : RemainderAfter(path, member.Name) is { } rest ? Find(member.Value, rest) : []);

    private static IEnumerable<string> Flatten(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => value.EnumerateArray().SelectMany(Flatten),
        JsonValueKind.String => [value.GetString()!],
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => [value.GetRawText()],
        _ => [],
    };

    private static string? RemainderAfter(string path, string name) =>
        path.Length > name.Length && path[name.Length] == '.' && path.StartsWith(name, StringComparison.Ordinal) ? path[(name.Length + 1)..] : null;
}
