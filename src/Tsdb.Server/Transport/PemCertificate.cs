using System.Diagnostics.Metrics;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Transport;

/// <summary>The certificate of HTTPS listeners, from PEM files that are reloaded when they change. Safe for concurrent use.</summary>
internal sealed partial class PemCertificate(ServerOptions options, TimeProvider time, IMeterFactory meters, ILogger<PemCertificate> logger)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new(); // guards changes of the fields below
    private TlsFiles _files = options.Tls;
    private volatile SslServerAuthenticationOptions? _current; // null while no listener uses TLS
    private DateTime _lastWriteUtc;
    private long _lastCheck;

    private string KeyPath => _files.Key.Length > 0 ? _files.Key : _files.Certificate;

    /// <summary>Enables TLS on a listener.</summary>
    /// <exception cref="SettingException">The files are missing, unreadable or do not match.</exception>
    public void Apply(ListenOptions listener)
    {
        lock (_gate)
        {
            if (_current is null)
            {
                LoadFirst();
            }
        }

        listener.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => ValueTask.FromResult(GetCurrent()) });
    }

    /// <summary>Reads the files now, even if their times are unchanged. After an error the previous certificate stays in use.</summary>
    /// <param name="files">Other files to use from now on; null for the same.</param>
    public void Reload(TlsFiles? files = null)
    {
        lock (_gate)
        {
            _files = files ?? _files;
            _lastWriteUtc = default;
            if (_current is not null)
            {
                ReloadIfChanged();
            }
        }
    }

    // An elliptic-curve key of another certificate is an ArgumentException.
    private static bool IsBadFile(Exception error) => error is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException;

    private void LoadFirst()
    {
        if (_files.Certificate.Length == 0)
        {
            throw new SettingException(
                $"{Settings.Listen.Key} has an https address, which requires a certificate: set {AccessSettings.TlsCertificate.Option} and " +
                $"{AccessSettings.TlsKey.Option}. For testing, create one with tsdb certificate.");
        }

        try
        {
            _lastCheck = time.GetTimestamp();
            _lastWriteUtc = _files.LastWrittenUtc();
            _current = Read();
        }
        catch (Exception error) when (IsBadFile(error))
        {
            string clients = _files.ClientAuthority.Length > 0 ? $" and client CA {_files.ClientAuthority}" : "";
            throw new SettingException($"Cannot load TLS certificate {_files.Certificate} with key {KeyPath}{clients}: {error.Message}");
        }

        meters.Create("Tsdb.Tls").CreateObservableGauge(
            "tsdb_tls_certificate_expiry_timestamp_seconds",
            () => (GetCurrent().ServerCertificateContext!.TargetCertificate.NotAfter.ToUniversalTime() - DateTime.UnixEpoch).TotalSeconds,
            description: "Unix time at which the certificate of the HTTPS listeners expires.");
    }

    private SslServerAuthenticationOptions GetCurrent()
    {
        if (time.GetElapsedTime(Volatile.Read(ref _lastCheck)) >= CheckInterval)
        {
            lock (_gate)
            {
                ReloadIfChanged();
            }
        }

        return _current!;
    }

    private void ReloadIfChanged()
    {
        Volatile.Write(ref _lastCheck, time.GetTimestamp());
        try
        {
            DateTime lastWriteUtc = _files.LastWrittenUtc();
            if (lastWriteUtc != _lastWriteUtc)
            {
                _current = Read();
                _lastWriteUtc = lastWriteUtc;
                LogReloaded(logger, _files.Certificate);
            }
        }
        catch (Exception error) when (IsBadFile(error))
        {
            LogReloadFailed(logger, _files.Certificate, error.Message); // the other file may still be being written
        }
    }

    private SslServerAuthenticationOptions Read()
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPemFile(_files.Certificate);
        using var ephemeral = X509Certificate2.CreateFromPemFile(_files.Certificate, KeyPath);

        // Windows does not accept ephemeral keys for TLS.
        X509Certificate2 usable = X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), password: null);
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(usable, [.. all.Skip(1)], offline: true),
            ApplicationProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11],
            ClientCertificateRequired = _files.ClientAuthority.Length > 0,
            CertificateChainPolicy = _files.ClientAuthority.Length > 0 ? ClientChainPolicy() : null,
        };
    }

    private X509ChainPolicy ClientChainPolicy()
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(_files.ClientAuthority);
        return policy.CustomTrustStore.Count > 0 ? policy : throw new CryptographicException($"{_files.ClientAuthority} contains no certificate.");
    }

    [LoggerMessage(1, LogLevel.Information, "Reloaded TLS certificate {Path}")]
    private static partial void LogReloaded(ILogger logger, string path);

    [LoggerMessage(2, LogLevel.Warning, "Cannot reload TLS certificate {Path}; keeping the previous certificate: {Reason}")]
    private static partial void LogReloadFailed(ILogger logger, string path, string reason);
}
