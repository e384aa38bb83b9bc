using Tsdb.Ingest.Otlp;

namespace Tsdb.Server.Configuration;

/// <summary>Settings of OpenTelemetry's protocol.</summary>
/// <param name="Listen">Where to take it over gRPC, and on the next port over HTTP; null for nowhere.</param>
/// <param name="MaxRequestBytes">Decoded bytes of a request.</param>
/// <param name="Translation">How metrics become series.</param>
internal sealed record OtlpReceiverOptions(ListenAddress? Listen, long MaxRequestBytes, OtlpOptions Translation)
{
    /// <summary>Takes the protocol's settings from wherever they are given.</summary>
    /// <param name="reader">Has them.</param>
    /// <param name="mayListenOpenly">Whether something says what other machines may do.</param>
    /// <exception cref="SettingException">Other machines would reach it, and that is not allowed.</exception>
    public static OtlpReceiverOptions Read(SettingReader reader, bool mayListenOpenly)
    {
        ListenAddress? listen = reader.Get(OtlpSettings.Listen);
        if (listen is { IsLoopback: false } && !mayListenOpenly)
        {
            throw new SettingException(
                $"{OtlpSettings.Listen.Key} is {listen.Text}, which other machines can reach, and no authentication is configured: anybody there could " +
                $"write. Listen on {OtlpSettings.Listen.DefaultText}, make a token first (tsdb token create), or allow everything with " +
                $"{Settings.AllowAnonymous.Option}.");
        }

        return new OtlpReceiverOptions(listen, reader.Get(OtlpSettings.MaxRequestBytes), new OtlpOptions
        {
            Translation = reader.Get(OtlpSettings.TranslationStrategy),
            PromoteResourceAttributes = [.. reader.GetAll(OtlpSettings.PromoteResourceAttributes).OfType<string>()],
            PromoteAllResourceAttributes = reader.Get(OtlpSettings.PromoteAllResourceAttributes),
            IgnoreResourceAttributes = [.. reader.GetAll(OtlpSettings.IgnoreResourceAttributes).OfType<string>()],
            KeepIdentifyingResourceAttributes = reader.Get(OtlpSettings.KeepIdentifyingResourceAttributes),
            PromoteScopeMetadata = reader.Get(OtlpSettings.PromoteScopeMetadata),
            ConvertHistogramsToNhcb = reader.Get(OtlpSettings.ConvertHistogramsToNhcb),
            KeepStartTimes = reader.Get(OtlpSettings.KeepStartTimes),
        });
    }
}
