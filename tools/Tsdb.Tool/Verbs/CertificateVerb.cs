using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Spectre.Console;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb certificate</c>: creates a self-signed certificate for trying TLS.</summary>
internal static class CertificateVerb
{
    private const int ValidityDays = 365;

    public static Command Create()
    {
        var hosts = new Argument<string[]>("hosts") { Arity = ArgumentArity.ZeroOrMore, Description = "Host names and IP addresses besides localhost" };
        var command = new Command("certificate", "Create a self-signed TLS certificate for testing (tsdb.crt and tsdb.key).")
        {
            hosts,
        };
        command.SetAction(parsed => Write([.. parsed.GetValue(hosts)!, "localhost", "127.0.0.1"]));
        return command;
    }

    private static void Write(string[] hosts)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={hosts[0]}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (string host in hosts)
        {
            if (IPAddress.TryParse(host, out IPAddress? address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        request.CertificateExtensions.Add(names.Build());

        // Marked as a CA, so that clients can trust it as a root.
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, false, 0, critical: true));
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(ValidityDays));
        File.WriteAllText("tsdb.crt", certificate.ExportCertificatePem() + "\n");
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        File.Delete("tsdb.key"); // one that is there would keep its mode, which may let others read it
        using (var file = new FileStream("tsdb.key", options))
        {
            file.Write(System.Text.Encoding.ASCII.GetBytes(key.ExportPkcs8PrivateKeyPem() + "\n"));
        }

        ResultConsole.Create().WriteLine(
            "Start the server with --listen https://localhost:9201 --tls-certificate tsdb.crt --tls-key tsdb.key, and configure clients to trust tsdb.crt.");
    }
}
