using System.Text.RegularExpressions;
using Tsdb.Embedded.Configuration;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules;
using Tsdb.Rules.Yaml;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Configuration;

/// <summary>The content of <c>--web.config.file</c>. A key that restricts who can connect is either honored or an error.</summary>
/// <param name="Path">The file.</param>
/// <param name="Tls">The TLS files; null without TLS.</param>
/// <param name="Users">The bcrypt hashes of the passwords, by user name.</param>
/// <param name="UsersPosition">Where the users are, for errors.</param>
/// <param name="Notes">What has no effect, as sentences without their subject.</param>
internal sealed partial record PrometheusWebConfig(
    string Path, TlsFiles? Tls, IReadOnlyDictionary<string, string> Users, string UsersPosition, IReadOnlyList<string> Notes)
{
    /// <exception cref="SettingException">The file is invalid, or asks for protection that the server cannot give.</exception>
    public static PrometheusWebConfig Read(string path)
    {
        try
        {
            var source = new ConfigSource(PhysicalFileSystem.Instance, new FileInfo(path).DirectoryName!);
            var root = new YamlMap(YamlValue.Parse(WholeFiles.ReadText(source.Files, path), path));
            List<string> notes = [.. Ignored(root, "http_server_config", "rate_limit")];
            TlsFiles? tls = ReadTls(new YamlMap(root["tls_server_config"]), source, notes);
            YamlValue users = root["basic_auth_users"];
            root.RejectUnknownKeys();
            return new PrometheusWebConfig(path, tls, users.Entries().ToDictionary(user => user.Key, user => ReadHash(user.Value)), users.Describe(""), notes);
        }
        catch (ConfigurationException error)
        {
            throw new SettingException(error.Message);
        }
    }

    private static string ReadHash(YamlValue value) => value.Text()?.Trim() is { } hash && BcryptHash().IsMatch(hash)
        ? hash
        : throw value.Error("expected a bcrypt hash, as htpasswd -nB prints it");

    private static TlsFiles? ReadTls(YamlMap tls, ConfigSource source, List<string> notes)
    {
        if (!tls.Keys.Any())
        {
            return null;
        }

        foreach (string key in ((string[])["cert", "key", "client_ca"]).Where(key => tls[key].Text() is { Length: > 0 }))
        {
            throw tls[key].Error($"not supported. Use {key}_file.");
        }

        if (tls["client_allowed_sans"].Texts().Length > 0)
        {
            throw tls["client_allowed_sans"].Error("not supported: every certificate of the client CA would be accepted.");
        }

        if (tls["min_version"].Text() is not (null or "TLS10" or "TLS11" or "TLS12"))
        {
            throw tls["min_version"].Error("not supported: the server also accepts TLS 1.2.");
        }

        var files = new TlsFiles(Required("cert_file"), Required("key_file"), ClientAuthority: "");
        bool hasAuthority = source.PathOf(tls["client_ca_file"]) is not null;
        switch (tls["client_auth_type"].Text())
        {
            case "RequireAndVerifyClientCert":
                files = files with { ClientAuthority = Required("client_ca_file") };
                break;
            case "RequestClientCert" or "VerifyClientCertIfGiven":
                notes.Add("makes client certificates optional, so they are not requested");
                break;
            case null or "" or "NoClientCert" when !hasAuthority:
                break;
            default:
                throw tls["client_auth_type"].Error("client certificates need RequireAndVerifyClientCert and a client_ca_file.");
        }

        notes.AddRange(Ignored(tls, "max_version", "cipher_suites", "prefer_server_cipher_suites", "curve_preferences"));
        tls.RejectUnknownKeys();
        return files;

        string Required(string key) => source.PathOf(tls[key]) ?? throw tls[key].Error("is required");
    }

    private static IEnumerable<string> Ignored(YamlMap map, params string[] keys) =>
        keys.Where(key => !map[key].IsNull).Select(key => $"has {key}, which is ignored");

    [GeneratedRegex(@"^\$2[abxy]?\$(?:0[4-9]|[12][0-9]|3[01])\$[./A-Za-z0-9]{53}\z")]
    private static partial Regex BcryptHash();
}
