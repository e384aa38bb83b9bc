using System.Globalization;
using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>Encodes the TOKENS file. Part of the file formats: docs/formats/state-files.md#tokens.</summary>
internal static class TokenFile
{
    public const string Name = InventoryFiles.TokensName;

    private const int PlainVersion = 1;
    private const int TenantsVersion = 2; // with tenants or the key
    private const int RulesVersion = 3; // with the permission rules
    private const int ScopesVersion = 4; // with a scope, or the permission ingest

    public static byte[] Encode(IReadOnlyList<AccessToken> tokens, string? signInKey) => ChecksummedJson.Encode(json =>
    {
        json.WriteNumber("version", LowestVersionFor(tokens, signInKey));
        if (signInKey is not null)
        {
            json.WriteString("signInKey", signInKey);
        }

        json.WriteStartArray("tokens");
        foreach (AccessToken token in tokens)
        {
            Write(json, token);
        }

        json.WriteEndArray();
    });

    /// <summary>Formats a token as one line of JSON.</summary>
    public static string ToText(AccessToken token) => JsonLine.Write(json => Write(json, token));

    /// <summary>Parses the output of <see cref="ToText"/>.</summary>
    /// <exception cref="FormatException">A newer version wrote the line.</exception>
    public static AccessToken FromText(string text) => JsonLine.Read(text, ReadToken);

    /// <summary>Decodes the file.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    public static (IReadOnlyList<AccessToken> Tokens, string? SignInKey) Decode(ReadOnlySpan<byte> bytes, string path) =>
        ChecksummedJson.Decode(bytes, path, ReadTokens);

    private static bool NeedsScopesVersion(AccessToken token) => token.Data is not null || token.Rights.HasFlag(AccessRights.Ingest);

    private static int LowestVersionFor(IReadOnlyList<AccessToken> tokens, string? signInKey) =>
        tokens.Any(NeedsScopesVersion) ? ScopesVersion
        : tokens.Any(token => token.Rights.HasFlag(AccessRights.Rules)) ? RulesVersion
        : signInKey is not null || tokens.Any(token => token.Tenants is not null) ? TenantsVersion
        : PlainVersion;

    private static void Write(Utf8JsonWriter json, AccessToken token)
    {
        json.WriteStartObject();
        json.WriteString("name", token.Name);
        json.WriteString("sha256", token.Hash);

        // An older server that does not know a limit finds no permissions and rejects the token, instead of granting them without the limit.
        if (token.Data is { } scope)
        {
            WriteScope(json, scope, token.Rights);
        }
        else
        {
            json.WriteString(token.Tenants is null ? "allow" : "allowThere", AccessRightsText.Of(token.Rights));
        }

        if (token.Tenants is not null)
        {
            json.WriteString("tenants", token.Tenants);
        }

        json.WriteString("created", Text(token.Created));
        if (token.Expires is { } expires)
        {
            json.WriteString("expires", Text(expires));
        }

        json.WriteEndObject();
    }

    private static void WriteScope(Utf8JsonWriter json, DataScope scope, AccessRights rights)
    {
        json.WriteStartObject("scope");
        json.WriteString("allow", AccessRightsText.Of(rights));
        json.WriteStrings("databases", scope.Databases);
        json.WriteStartObject("labels");
        foreach (Label label in scope.Labels)
        {
            json.WriteString(label.Name, label.Value);
        }

        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static (IReadOnlyList<AccessToken> Tokens, string? SignInKey) ReadTokens(JsonElement file) =>
        file.GetProperty("version").GetInt32() is PlainVersion or TenantsVersion or RulesVersion or ScopesVersion
            ? ([.. file.GetProperty("tokens").EnumerateArray().Select(ReadToken)], Find(file, "signInKey"))
            : throw new FormatException("it was written by a newer version");

    private static AccessToken ReadToken(JsonElement token) => new(
        token.GetProperty("name").GetString()!,
        token.GetProperty("sha256").GetString()!,
        ReadRights(token.TryGetProperty("scope", out JsonElement scope) ? scope : token),
        token.GetProperty("created").GetDateTimeOffset(),
        token.TryGetProperty("expires", out JsonElement expires) ? expires.GetDateTimeOffset() : null)
    {
        Tenants = Find(token, "tenants"),
        Data = scope.ValueKind == JsonValueKind.Undefined ? null : ReadScope(scope),
    };

    private static AccessRights ReadRights(JsonElement parent) =>
        AccessRightsText.TryParse(Find(parent, "allow") ?? Find(parent, "allowThere") ?? "", out AccessRights rights)
            ? rights
            : throw new FormatException("unknown permissions");

    private static DataScope ReadScope(JsonElement scope) => new(
        scope.GetProperty("databases").EnumerateArray().Select(name => name.GetString()!),
        LabelSet.Of([.. scope.GetProperty("labels").EnumerateObject().Select(label => (label.Name, label.Value.GetString()!))]));

    private static string? Find(JsonElement parent, string name) => parent.TryGetProperty(name, out JsonElement text) ? text.GetString() : null;

    private static string Text(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
