using Tsdb.Embedded.Configuration;
using Tsdb.Import.Messages;

namespace Tsdb.Server.Configuration;

/// <summary>The settings of the MQTT subscriber.</summary>
internal static class MqttSettings
{
    private const string None = "none";

    /// <remarks>It is checked by <see cref="MqttOptions"/>, because an error here could print a password in it.</remarks>
    public static Setting<string?> Broker { get; } = Optional(
        "Mqtt:Broker", "URL", "mqtt://HOST[:PORT] or ws://HOST[:PORT][/PATH]; with TLS, mqtts:// or wss://", "Store the messages of this MQTT broker.");

    public static Setting<TopicPattern?> Topics { get; } = new(
        "Mqtt:Topics", "PATTERN", "a topic pattern such as zigbee2mqtt/{device}, or none", None,
        "Topics to subscribe to. Options follow a `?`, as in `tele/{device}/SENSOR?db=home&timezone=UTC`. The first matching pattern applies.")
    {
        Default = null,
        IsRepeatable = true,
        Parse = (string text, out TopicPattern? value) =>
        {
            value = text == None ? null : new TopicPattern(text);
            return true;
        },
    };

    public static Setting<string?> Username { get; } = Optional("Mqtt:Username", "NAME", "a user name", "User name at the broker.");

    public static Setting<string?> Password { get; } = SettingTypes.Secret("Mqtt:Password", "PASSWORD", "a password", "Password at the broker.");

    public static Setting<string?> TlsAuthority { get; } = Optional(
        "Mqtt:TlsAuthority", "FILE", "a PEM file", "Certificates to verify the broker with, instead of those of the system.");

    public static Setting<string?> TlsServerName { get; } = Optional(
        "Mqtt:TlsServerName", "NAME", "a host name", "Name that the broker's certificate must have, instead of the host of its URL.");

    public static Setting<string?> TlsCertificate { get; } = Optional("Mqtt:TlsCertificate", "FILE", "a PEM file", "Client certificate for the broker.");

    public static Setting<string?> TlsKey { get; } = Optional("Mqtt:TlsKey", "FILE", "a PEM file", "Key of the client certificate, unless its file has it.");

    public static Setting<string?> ClientId { get; } = Optional(
        "Mqtt:ClientId", "ID", "a client ID", "Client ID at the broker. Without it, a random one is stored with the data.");

    public static Setting<bool> Protocol { get; } = new("Mqtt:Protocol", "VERSION", "5 or 3.1.1", "5", "Version of MQTT.")
    {
        Default = true,
        Parse = (string text, out bool isVersion5) => (isVersion5 = text is "5" or "5.0") || text == "3.1.1",
    };

    public static Setting<string?> Token { get; } = SettingTypes.Secret(
        "Mqtt:Token", "TOKEN", "an access token",
        "Access token for storing the messages, which also selects their tenant. Without it, they have the permissions of anonymous requests.");

    public static IReadOnlyList<Setting> All { get; } =
        [Broker, Topics, Username, Password, TlsAuthority, TlsServerName, TlsCertificate, TlsKey, ClientId, Protocol, Token];

    private static Setting<string?> Optional(string key, string valueName, string range, string description) =>
        new(key, valueName, $"{range}, or {None}", None, description)
        {
            Default = null,
            Parse = (string text, out string? value) => (value = text == None ? null : text) is not "",
        };
}
