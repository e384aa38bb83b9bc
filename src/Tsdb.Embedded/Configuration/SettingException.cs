namespace Tsdb.Embedded.Configuration;

/// <summary>A setting is invalid or unknown, which aborts startup. The message names the setting and its source.</summary>
internal sealed class SettingException(string message) : Exception(message);
