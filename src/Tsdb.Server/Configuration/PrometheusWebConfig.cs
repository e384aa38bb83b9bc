using Tsdb.Embedded.Configuration;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules;
using Tsdb.Rules.Yaml;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Configuration;

/// <summary>Translates the file of <c>--web.config.file</c>. A key that restricts who can connect is either honored or an error.</summary>
internal static class PrometheusWebConfig
{
    /// <exception cref="SettingException">The file is invalid, or asks for protection that the server cannot give.</exception>
    public static void Apply(PrometheusCommandLine line, string path)
    {
        if (path.Length == 0)
        {
            return;
        }

        try
        {
            var source = new ConfigSource(PhysicalFileSystem.Instance, Path.GetDirectoryName(Path.GetFullPath(path))!);
            var root = new YamlMap(YamlValue.Parse(WholeFiles.ReadText(source.Files, path), path));
            ApplyTls(line, new YamlMap(root["tls_server_config"]), source);
            if (root["basic_auth_users"] is var users && users.Entries().Length > 0)
            {
                line.RequiredUsers = users.Describe("password hashes are not supported.");
                line.Note("has basic_auth_users, which are ignored: only access tokens are accepted");
            }

            NoteIgnored(line, root, "http_server_config", "rate_limit");
            root.RejectUnknownKeys();
        }
        catch (ConfigurationException error)
        {
            throw new SettingException(error.Message);
        }
    }

    private static void ApplyTls(PrometheusCommandLine line, YamlMap tls, ConfigSource source)
    {
        if (!tls.Keys.Any())
        {
            return;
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

        line.RequiresTls = true;
        line.Set(AccessSettings.TlsCertificate, Required("cert_file"));
        line.Set(AccessSettings.TlsKey, Required("key_file"));
        bool hasAuthority = source.PathOf(tls["client_ca_file"]) is not null;
        switch (tls["client_auth_type"].Text())
        {
            case "RequireAndVerifyClientCert":
                line.Set(AccessSettings.TlsClientAuthority, Required("client_ca_file"));
                break;
            case "RequestClientCert" or "VerifyClientCertIfGiven":
                line.Note("makes client certificates optional, so they are not requested");
                break;
            case null or "" or "NoClientCert" when !hasAuthority:
                break;
            default:
                throw tls["client_auth_type"].Error("client certificates need RequireAndVerifyClientCert and a client_ca_file.");
        }

        NoteIgnored(line, tls, "max_version", "cipher_suites", "prefer_server_cipher_suites", "curve_preferences");
        tls.RejectUnknownKeys();

        string Required(string key) => source.PathOf(tls[key]) ?? throw tls[key].Error("is required");
    }

    private static void NoteIgnored(PrometheusCommandLine line, YamlMap map, params string[] keys)
    {
        foreach (string key in keys.Where(key => !map[key].IsNull))
        {
            line.Note($"has {key}, which is ignored");
        }
    }
}
