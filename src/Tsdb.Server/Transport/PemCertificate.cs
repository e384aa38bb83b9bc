using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Transport;

/// <summary>The certificate of HTTPS listeners, from PEM files that are reloaded when they change. Safe for concurrent use.</summary>
internal sealed partial class PemCertificate
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    private readonly TlsFiles _files;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Lock _gate = new();
    private volatile SslServerAuthenticationOptions _current;
    private DateTime _lastWriteUtc; // guarded by _gate, as is _lastCheck
    private long _lastCheck;

    /// <summary>Reads the files.</summary>
    /// <exception cref="SettingException">The files are missing, unreadable or do not match.</exception>
    public PemCertificate(TlsFiles files, TimeProvider time, ILogger log)
    {
        if (files.Certificate.Length == 0)
        {
            throw new SettingException(
                $"{Settings.Listen.Key} has an https address, which requires a certificate: set {AccessSettings.TlsCertificate.Option} and " +
                $"{AccessSettings.TlsKey.Option}. For testing, create one with tsdb certificate.");
        }

        _files = files;
        _time = time;
        _log = log;
        _lastCheck = time.GetTimestamp();
        try
        {
            _lastWriteUtc = files.LastWrittenUtc();
            _current = Read();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            string clients = files.ClientAuthority.Length > 0 ? $" and client CA {files.ClientAuthority}" : "";
            throw new SettingException($"Cannot load TLS certificate {files.Certificate} with key {KeyPath}{clients}: {error.Message}");
        }
    }

    private string KeyPath => _files.Key.Length > 0 ? _files.Key : _files.Certificate;

    /// <summary>Enables TLS on a listener.</summary>
    public void Apply(ListenOptions listener) => listener.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => ValueTask.FromResult(GetCurrent()) });

    private SslServerAuthenticationOptions GetCurrent()
    {
        if (_time.GetElapsedTime(Volatile.Read(ref _lastCheck)) < CheckInterval)
        {
            return _current;
        }

        lock (_gate)
        {
            Volatile.Write(ref _lastCheck, _time.GetTimestamp());
            try
            {
                DateTime lastWriteUtc = _files.LastWrittenUtc();
                if (lastWriteUtc != _lastWriteUtc)
                {
                    _current = Read();
                    _lastWriteUtc = lastWriteUtc;
                    LogReloaded(_log, _files.Certificate);
                }
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
            {
                LogReloadFailed(_log, _files.Certificate, error.Message); // the other file may still be being written
            }
        }

        return _current;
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
