using Tsdb.Embedded.Configuration;
using Tsdb.Ingest.Otlp;

namespace Tsdb.Server.Configuration;

/// <summary>OTLP receiver settings.</summary>
/// <param name="Listen">The gRPC address; HTTP uses the next port. Null disables both listeners.</param>
/// <param name="Translation">How metrics are translated to series.</param>
internal sealed record OtlpReceiverOptions(ListenAddress? Listen, OtlpOptions Translation)
{
    /// <summary>Reads the OTLP settings.</summary>
    /// <param name="reader">The source of the settings.</param>
    /// <param name="translation">How metrics are translated to series.</param>
    /// <param name="allowsNonLoopback">Whether access control is configured, which non-loopback addresses require.</param>
    /// <exception cref="SettingException">The address is not a loopback address, and access control is not configured.</exception>
    public static OtlpReceiverOptions Read(SettingReader reader, OtlpOptions translation, bool allowsNonLoopback)
    {
        ListenAddress? listen = reader.Get(OtlpSettings.Listen);
        if (listen is { IsLoopback: false } && !allowsNonLoopback)
        {
            throw new SettingException(
                $"{OtlpSettings.Listen.Key} is {listen.Text}, which is not a loopback address, and no authentication is configured: any remote client could " +
                $"write. Listen on {OtlpSettings.Listen.DefaultText}, create a token first (tsdb token create), or allow all access with " +
                $"{Settings.AllowAnonymous.Option}.");
        }

        return new OtlpReceiverOptions(listen, translation);
    }
}
