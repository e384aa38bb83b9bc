using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tenants;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Puts ASP.NET's authentication and authorization in front of the endpoints.</summary>
internal static class AccessSetup
{
    /// <summary>Adds the services.</summary>
    public static void AddAccess(this IServiceCollection services, ServerOptions options)
    {
        services.AddSingleton<RegistryStore>();
        services.AddSingleton<TenantTable>();
        services.AddHostedService<TenantAccounting>();
        services.AddSingleton<Admissions>();
        services.AddSingleton<BrowserSignIn>();
        services.AddSingleton<Doors>();
        services.AddSingleton<Strangers>();
        services.AddSingleton<WrongSecrets>();
        services.AddSingleton<AuditLog>();
        services.AddSingleton<RegistryChanges>();
        services.AddHostedService(provider => provider.GetRequiredService<RegistryChanges>());
        services.AddTransient<TokenAuthentication>();
        services.AddSingleton<ProviderTokens>();

        // The core alone: the rest of ASP.NET's authentication makes keys for cookies, which only a sign-in needs.
        services.AddAuthenticationCore(authentication =>
        {
            authentication.DefaultScheme = TokenAuthentication.Scheme;
            authentication.AddScheme<TokenAuthentication>(TokenAuthentication.Scheme, displayName: null);
        });
        if (options.Provider is { } provider)
        {
            services.AddProvider(provider);
        }

        if (options.Provider is { ClientId: not null })
        {
            services.AddSignIn(options.Provider);
        }

        services.AddAuthorization();
        services.AddOptions<AuthorizationOptions>().Configure<Doors>((options, doors) =>
            options.FallbackPolicy = new AuthorizationPolicyBuilder().AddRequirements(new RouteRequirement(doors)).Build());
    }

    /// <summary>Asks requests who makes them, while the doors are guarded, and for which tenant. Their endpoint is known.</summary>
    public static void UseAccess(this WebApplication application)
    {
        Doors doors = application.Services.GetRequiredService<Doors>();
        Strangers strangers = application.Services.GetRequiredService<Strangers>();
        AuditLog audit = application.Services.GetRequiredService<AuditLog>();
        application.Use((context, next) =>
        {
            if (!doors.HasTokens && RoutePolicy.Of(context).Permission != AccessRights.None && !RoutePolicy.Of(context).CreatesTokens)
            {
                strangers.Note(context);
            }

            return next(context);
        });

        // Around the doors, so that it has what they refuse, too.
        application.Use((context, next) => RoutePolicy.Of(context).Permission == AccessRights.Admin ? audit.ServeAsync(context, next) : next(context));

        // ASP.NET puts both in front of everything unless it knows that they are there: who asks nobody would pay for them with each request.
        IDictionary<string, object?> properties = ((IApplicationBuilder)application).Properties;
        properties["__AuthenticationMiddlewareSet"] = properties["__AuthorizationMiddlewareSet"] = true;
        Admissions admissions = application.Services.GetRequiredService<Admissions>();
        application.UseWhen(context => doors.AreGuarded && !admissions.TryAdmit(context), guarded =>
        {
            guarded.UseMiddleware<AuthenticationMiddleware>();
            guarded.UseAuthorization();
            guarded.Use((context, next) =>
            {
                Admissions.Remember(context);
                return next(context);
            });
        });
        application.UseMiddleware<TenantMiddleware>();
    }
}
