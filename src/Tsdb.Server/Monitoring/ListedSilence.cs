using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json.Serialization;
using Tsdb.AspNetCore.Json;

namespace Tsdb.Server.Monitoring;

[Description("A silence to create or, with an id, to change. It needs matchers and endsAt.")]
internal sealed record PostedSilence(
    string? Id, SilenceMatcher[]? Matchers, Rfc3339Time? StartsAt, Rfc3339Time? EndsAt, string? CreatedBy, string? Comment,
    Dictionary<string, string>? Annotations);

[Description("A condition on a label. By default, isRegex is false and isEqual is true.")]
internal sealed record SilenceMatcher(string Name, string Value, bool? IsRegex, bool? IsEqual);

[Description("The ID of the silence. A change of its matchers or of its past gives it a new one.")]
internal sealed record SavedSilence([property: JsonPropertyName("silenceID")] string SilenceId);

[Description("A silence.")]
internal sealed record ListedSilence(
    string Id, SilenceStatus Status, Rfc3339Time UpdatedAt, SilenceMatcher[] Matchers, Rfc3339Time StartsAt, Rfc3339Time EndsAt, string CreatedBy,
    string Comment, Dictionary<string, string> Annotations);

internal sealed record SilenceStatus([property: AllowedValues("active", "pending", "expired")] string State);
