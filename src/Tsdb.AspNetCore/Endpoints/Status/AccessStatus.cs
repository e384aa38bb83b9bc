using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Tsdb.AspNetCore.Endpoints.Status;

[Description("The caller's identity and permissions.")]
internal sealed record AccessStatus(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Name,
    string Allow,
    string Tenant,
    string[] Tenants,
    [property: Description("False if the caller is restricted to specific tenants, or has a scope.")] bool WholeServer,
    [property: Description("True for a browser that signed in at the identity provider.")] bool SignedIn,
    [property: Description("True if browsers can sign in at /login.")] bool CanSignIn,
    [property: Description("True if an access token can change the caller's permissions.")] bool AcceptsTokens,
    [property: Description("The file whose content the first token needs. Only for an administrator, and only while no token exists.")]
    string? BootstrapSecretFile = null,
    [property: Description("The databases and labels that the caller's token is limited to, such as db=plant, site=a. Absent if it has no scope.")]
    string? Scope = null,
    [property: Description("The databases that the caller's token is limited to. Absent if it may use all.")]
    string[]? Databases = null);
