// The lifetime of a subscription that writes to signals outside its component.
import { useLayoutEffect } from "preact/hooks";

/**
 * Ends the subscription as soon as its component is removed. `useEffect` would end it after the
 * next paint, so a late message could change the data of the next page.
 * @param {() => (() => void) | undefined} subscribe Returns a function that ends the subscription.
 * @param {unknown[]} dependencies
 */
export function useSubscription(subscribe, dependencies) {
  useLayoutEffect(subscribe, dependencies);
}
